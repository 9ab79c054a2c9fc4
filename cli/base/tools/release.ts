import { chmodSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import { unzipSync } from "fflate";
import { extract } from "tar";
import { FixableError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import { run } from "../../../base/processes";
import type { Directories } from "./cache";
import { makeChart } from "./chart";
import { downloadFile, urlOf, withoutPasswords } from "./download";
import type { Installation } from "./installation";
import { isChart, type Tool } from "./recipes";

/** A list has checksums with file names, or one checksum alone. It may be signed. */
export const publishedSum = (list: string, file: string, digits = 64): string | undefined =>
  [...list.matchAll(/^([0-9a-f]+)(?:[ \t]+(?:\*|\.\/)?(\S+))?[ \t\r]*$/gm)].find(
    ([, sum, name = file]) => sum?.length === digits && name === file,
  )?.[1];

/** Writes the members of an archive to a directory, without their folders. */
export async function unpack(
  archive: string,
  members: readonly string[],
  content: string,
): Promise<void> {
  const target = (member: string): string => path.join(content, path.basename(member));
  if (/\.(zip|whl)$/.test(archive)) {
    const files = unzipSync(readFileSync(archive), {
      filter: ({ name }) => members.includes(name),
    });
    for (const [member, data] of Object.entries(files)) writeFileSync(target(member), data);
  } else {
    const strip = (members[0] ?? "").split("/").length - 1;
    await extract(
      { file: archive, cwd: content, strip, noMtime: true, preserveOwner: false, strict: true },
      [...members],
    );
  }
  for (const member of members) chmodSync(target(member), 0o755);
}

/**
 * Downloads the official release of a tool, checks it, and writes its programs to `content`.
 *
 * @throws DownloadError if the release cannot be downloaded; Error if it is not the published one
 */
export async function fetchRelease(
  tool: Tool,
  [content, scratch]: Directories,
  installation: Installation,
): Promise<void> {
  const { name, location, file, sums, members } = tool.release;
  const url = urlOf(`${location}/${file}`, installation.env);
  const [saved, list] = [path.join(scratch, file), path.join(scratch, "sums")];
  if (sums) await downloadFile(urlOf(`${location}/${sums}`, installation.env), list, installation);
  const found = await downloadFile(url, saved, installation);
  const expected = sums ? publishedSum(readFileSync(list, "utf8"), file) : found;
  const failure = (problem: string): Error => {
    const otherWay = tool.source
      ? "build from source with RELEASES=off"
      : `install ${name} yourself`;
    const fix = `run the command again. If the error persists, ${otherWay}`;
    return new FixableError(`${withoutPasswords(url)}: ${problem}`, fix);
  };
  if (found !== expected) {
    throw failure(
      `its SHA-256 is not the published one, got ${found}, expected ${expected ?? `one in ${sums}`}`,
    );
  }
  const unreadable = (error: unknown): never => {
    throw failure(`cannot be unpacked, got ${messageOf(error)}`);
  };
  if (isChart(tool)) {
    const cwd = path.join(scratch, "sources");
    mkdirSync(cwd);
    const filter = (member: string): boolean =>
      /^[^/]+\/(LICENSE|config\/crd\/standard\/[^/]+)$/.test(member);
    await extract({ file: saved, cwd, strip: 1, filter, strict: true }).catch(unreadable);
    await makeChart(tool, cwd, content);
  } else if (members) {
    await unpack(saved, members, content).catch(unreadable);
  } else {
    const program = saved.replace(/\.bz2$/, "");
    if (program !== saved) {
      const { code, stderr } = await run("bzip2", ["-d", saved], { env: installation.env });
      if (code !== 0) unreadable(stderr.trim().split("\n")[0]);
    }
    chmodSync(program, 0o755);
    renameSync(program, path.join(content, name));
  }
}
