import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { type PluginName, type PluginPin, pluginNames, plugins } from "../../../catalog/plugins";
import { FixableError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import { pulumiHome } from "../../../base/pulumi/home";
import { runPulumi } from "../../../base/pulumi/process";
import { isSimulated } from "../../../config/run/simulatedRun";
import { withTemporaryFolder } from "../../../base/temporaryFolder";
import { DownloadError, downloadFile, urlOf } from "./download";
import type { Installation } from "./installation";
import { onGitHub } from "./recipes";
import { publishedSum } from "./release";

type Context = Pick<Installation, "interruption" | "progress">;

/** Plugins that could not be installed. */
export interface PluginFailure {
  readonly names: readonly PluginName[];
  /** With the fix. */
  readonly message: string;
  /** The download has arrived, but is not the published file. */
  readonly isDamaged: boolean;
}

class ChecksumError extends FixableError {}

/**
 * Downloads the file that the engine would find through GitHub's API, which limits anonymous callers.
 *
 * @returns its path
 * @throws ChecksumError if it has another checksum than the published one
 */
async function fetchPlugin(
  name: string,
  { version, server = "" }: PluginPin,
  installation: Installation,
): Promise<string> {
  const { directory, env } = installation;
  const [owner = "pulumi", repository = `pulumi-${name}`] = server.split("/").slice(3);
  const location = onGitHub(`${owner}/${repository}`, version);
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
  // Unlike another checksum, this is no sign of a changed file.
  if (expected === undefined)
    throw new Error(`${archive}: has no checksum, expected one in ${sums}`);
  const found =
    expected.length === 40 ? createHash("sha1").update(readFileSync(file)).digest("hex") : sha256;
  if (found === expected) return file;
  throw new ChecksumError(
    `${archive}: its checksum is not the published one, got ${found}, expected ${expected}`,
  );
}

/** Pulumi's own download has no limit for a stalled transfer, and ignores RELEASE_MIRROR. */
function install(name: PluginName, { interruption, progress }: Context): Promise<void> {
  const [{ env }, pin] = [process, plugins[name]];
  return withTemporaryFolder("plugin", async (directory) => {
    const file = await fetchPlugin(name, pin, { directory, env, interruption, progress });
    const args = ["plugin", "install", "resource", name, pin.version, "--exact", "--file", file];
    const { code, stderr } = await runPulumi(args);
    if (code !== 0) throw new Error(stderr.trim().replace(/^[^]*?^error: /m, ""));
  });
}

/** The engine's own test, without a start of Pulumi. The second file marks an incomplete installation. */
function isInstalled(name: PluginName): boolean {
  const folder = path.join(
    pulumiHome(process.env),
    "plugins",
    `resource-${name}-v${plugins[name].version}`,
  );
  return existsSync(folder) && !existsSync(`${folder}.partial`);
}

function failureText(subject: string, error: unknown): string {
  const fix =
    error instanceof DownloadError
      ? "check the network and https_proxy, or set RELEASE_MIRROR"
      : "check that no proxy or mirror replaces the download, and the free space in ~/.pulumi";
  return `${subject}: ${messageOf(error)}. Fix: ${fix} (docs/start/tools.md#provider-plugins)`;
}

/** Installs the missing provider plugins. After a failure, it goes on with the others. */
export async function installPlugins(context: Context): Promise<readonly PluginFailure[]> {
  if (isSimulated() || process.env["RELEASES"] === "off") return [];
  const missing = pluginNames.filter((name) => !isInstalled(name));
  const failures: PluginFailure[] = [];
  for (const [index, name] of missing.entries()) {
    const title = `plugin ${name} ${plugins[name].version}`;
    try {
      await context.progress.phase(`downloading the ${title}`, () => install(name, context));
    } catch (error) {
      context.interruption.throwIfAborted();
      // All are on one host.
      if (error instanceof DownloadError && error.status !== 404) {
        const message = failureText("plugins", error);
        return [...failures, { names: missing.slice(index), message, isDamaged: false }];
      }
      const isDamaged = error instanceof ChecksumError;
      failures.push({ names: [name], message: failureText(title, error), isDamaged });
    }
  }
  return failures;
}

/**
 * Installs the plugins before a run of the engine. Prints nothing if none is missing. A failed download is only a
 * warning, because the stack may not need that plugin, and Pulumi may have another source.
 *
 * @throws Error for a wrong checksum: Pulumi would fetch that file again, and run it unchecked
 */
export async function ensurePlugins(context: Context): Promise<void> {
  const { progress } = context;
  const failures = await installPlugins(context);
  const damaged = failures.filter(({ isDamaged }) => isDamaged);
  if (damaged.length > 0) throw new Error(damaged.map(({ message }) => message).join("\n"));
  for (const { message } of failures) progress.say(`warning: ${message}`);
  if (failures.length > 0)
    progress.say("warning: Pulumi now tries its own download, without the mirror and a checksum");
}
