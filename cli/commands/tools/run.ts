import { messageOf } from "../../../base/messageOf";
import { minorOf, oldestOf } from "../../../base/versions";
import { exitCodes } from "../../base/command/exitCodes";
import { engineTools, pathCommand } from "../../base/tools/ensureTools";
import { UnavailableToolError } from "../../base/tools/installation";
import { installPlugins } from "../../base/tools/plugins";
import type { ToolName } from "../../base/tools/recipes";
import type { Invocation } from "../../stack/command";
import { defaultStack, stacksWithCluster } from "../../stack/selectStack";
import { talosVersionsOf } from "../../stack/state/talosVersions";
import { readStoredFile } from "../../stack/readStack";

/** Only steps of the manual need these beforehand, so a pipeline goes on without them. */
const forRunbooks: readonly ToolName[] = ["hcloud", "hcloud-upload-image", "bao"];

interface Options {
  readonly etcd: boolean;
  readonly stack: string | undefined;
}

/** The stack whose Talos the tools follow; empty if the project has none, or several. */
function stackOf({ directory, options }: Invocation<Options>): string {
  if (options.stack === undefined) return defaultStack(directory, stacksWithCluster(directory));
  // Reports a misspelt name.
  readStoredFile(directory, options.stack);
  return options.stack;
}

export async function run(invocation: Invocation<Options>): Promise<number> {
  const { directory, options, interruption, terminal } = invocation;
  const context = invocation.open({ directory, stack: stackOf(invocation) });
  const etcd: readonly ToolName[] = options.etcd ? ["etcdutl"] : [];
  const clients: readonly ToolName[] = ["talosctl", "kubectl", "helm", "rclone"];
  const missing: string[] = [];
  let code: number = exitCodes.success;
  for (const name of [...engineTools, ...clients, ...etcd, ...forRunbooks]) {
    try {
      await context.prepare({ tools: [name] });
    } catch (error) {
      interruption.throwIfAborted();
      const isWarning = forRunbooks.includes(name) && error instanceof UnavailableToolError;
      if (!isWarning) code = exitCodes.failure;
      missing.push(name);
      (isWarning ? terminal.warn : terminal.note)(messageOf(error));
    }
  }
  if (options.etcd && !missing.includes("etcdutl")) {
    const talos = minorOf(oldestOf(await talosVersionsOf(context, terminal.warn)));
    terminal.note(
      `etcdutl is for the snapshots of Talos ${talos}. For another one, see docs/start/tools.md#talosctl-and-etcdutl`,
    );
  }
  const failures = missing.includes("pulumi") ? [] : await installPlugins(invocation);
  for (const { names, message } of failures) {
    terminal.warn(message);
    missing.push(...names.map((name) => `plugin ${name}`));
  }
  const result =
    missing.length === 0
      ? "The tools are installed. To use them"
      : `Not installed: ${missing.join(", ")}. After the fix above, run 'hybrid tools' again.\nTo use the installed tools`;
  terminal.print(`${result} in this shell:\n  ${pathCommand(directory)}`);
  return code;
}
