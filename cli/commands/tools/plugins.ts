import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import path from "node:path";
import { type PluginPin, plugins } from "../../../catalog/plugins";
import { type Json, objectsAt } from "../../../config/base/json";
import { messageOf } from "../../../config/base/messageOf";
import { runPulumi } from "../../../config/base/pulumi/process";
import { simulatedVariable } from "../../../config/base/pulumi/simulatedRun";
import { withTemporaryFolder } from "../../base/files/temporaryFolder";
import { DownloadError, downloadFile, urlOf } from "../../base/tools/download";
import type { Installation } from "../../base/tools/installation";
import { publishedSum } from "../../base/tools/release";
import type { StackContext } from "../../stack/context";

type Context = Pick<StackContext, "interruption" | "progress" | "run" | "terminal">;

/**
 * Downloads the file that the engine would find through GitHub's API, which limits anonymous callers.
 *
 * @returns its path
 * @throws Error unless it has the published checksum
 */
async function fetchPlugin(
  name: string,
  { version, server = "" }: PluginPin,
  installation: Installation,
): Promise<string> {
  const { directory, env } = installation;
  const [owner = "pulumi", repository = `pulumi-${name}`] = server.split("/").slice(3);
  const location = `github.com/${owner}/${repository}/releases/download/v${version}`;
  const download = (file: string): Promise<string> =>
    downloadFile(urlOf(`${location}/${file}`, env), path.join(directory, file), installation);
  const system = `${process.platform}-${process.arch.replace("x64", "amd64")}`;
  const archive = `pulumi-resource-${name}-v${version}-${system}.tar.gz`;
  const sums = `${repository}_${version}_checksums.txt`;
  await download(sums);
  const list = readFileSync(path.join(directory, sums), "utf8");
  const [file, sha256] = [path.join(directory, archive), await download(archive)];
  // The releases of hcloud, random and talos have only SHA-1.
  const expected = publishedSum(list, archive) ?? publishedSum(list, archive, 40);
  const found =
    expected?.length === 40 ? createHash("sha1").update(readFileSync(file)).digest("hex") : sha256;
  if (found === expected) return file;
  throw new Error(
    `${archive}: its checksum is not the published one, got ${found}, expected ${expected ?? `one in ${sums}`}`,
  );
}

async function pluginCommand({ run }: Context, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runPulumi(["plugin", ...args], { run });
  if (code !== 0) throw new Error(stderr.trim().replace(/^[^]*?^error: /m, ""));
  return stdout;
}

/** Pulumi's own download has no limit for a stalled transfer, and ignores RELEASE_MIRROR. */
function install(context: Context, name: string, pin: PluginPin): Promise<void> {
  const { interruption, progress } = context;
  const { env } = process;
  return withTemporaryFolder("plugin", async (directory) => {
    const file = await fetchPlugin(name, pin, { directory, env, interruption, progress });
    await pluginCommand(
      context,
      "install",
      "resource",
      name,
      pin.version,
      "--exact",
      "--file",
      file,
    );
  });
}

/** Installs the missing provider plugins. A failure is a warning. @returns those that it could not install */
export async function installPlugins(context: Context): Promise<readonly string[]> {
  const { interruption, progress, terminal } = context;
  if (simulatedVariable in process.env || process.env["RELEASES"] === "off") return [];
  const missing = new Map(Object.entries(plugins));
  const warn = (subject: string, error: unknown): void => {
    interruption.throwIfAborted();
    const fix =
      error instanceof DownloadError
        ? "check the network and https_proxy, or set RELEASE_MIRROR"
        : "check that no proxy or mirror replaces the download, and the free space in ~/.pulumi";
    terminal.warn(
      `${subject}: ${messageOf(error)}. Fix: ${fix}. Pulumi also downloads a missing plugin when it needs it (docs/tools.md#provider-plugins)`,
    );
  };
  try {
    const installed = objectsAt(JSON.parse(await pluginCommand(context, "ls", "--json")) as Json);
    for (const [name, { version }] of missing) {
      if (installed.some((one) => one["name"] === name && one["version"] === version))
        missing.delete(name);
    }
    for (const [name, pin] of missing) {
      const title = `plugin ${name} ${pin.version}`;
      try {
        await progress.phase(`downloading the ${title}`, () => install(context, name, pin));
        missing.delete(name);
      } catch (error) {
        // All are on one host.
        if (error instanceof DownloadError && error.status !== 404) throw error;
        warn(title, error);
      }
    }
  } catch (error) {
    warn("plugins", error);
  }
  return [...missing.keys()].map((name) => `plugin ${name}`);
}
