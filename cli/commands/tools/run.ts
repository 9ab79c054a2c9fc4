import { messageOf } from "../../../config/base/messageOf";
import { exitCodes } from "../../base/command/exitCodes";
import { engineTools, pathCommand } from "../../base/tools/ensureTools";
import { UnavailableToolError } from "../../base/tools/installation";
import type { ToolName } from "../../base/tools/recipes";
import type { Invocation } from "../../stack/command";
import { installPlugins } from "./plugins";

/** No command of hybrid runs these, so a pipeline goes on without them. */
const forRunbooks: readonly ToolName[] = ["hcloud", "bao"];

export async function run(invocation: Invocation<{ readonly etcd: boolean }>): Promise<number> {
  const { directory, options, interruption, prepare, terminal } = invocation;
  const etcd: readonly ToolName[] = options.etcd ? ["etcdutl"] : [];
  const clients: readonly ToolName[] = ["talosctl", "kubectl", "helm", "rclone"];
  const missing: string[] = [];
  let code: number = exitCodes.success;
  for (const name of [...engineTools, ...clients, ...etcd, ...forRunbooks]) {
    try {
      await prepare({ tools: [name] });
    } catch (error) {
      interruption.throwIfAborted();
      const isWarning = forRunbooks.includes(name) && error instanceof UnavailableToolError;
      if (!isWarning) code = exitCodes.failure;
      missing.push(name);
      (isWarning ? terminal.warn : terminal.note)(messageOf(error));
    }
  }
  if (!missing.includes("pulumi")) missing.push(...(await installPlugins(invocation)));
  const result =
    missing.length === 0
      ? "The tools are installed. To use them"
      : `Not installed: ${missing.join(", ")}. After the fix above, run 'hybrid tools' again.\nTo use the installed tools`;
  terminal.print(`${result} in this shell:\n  ${pathCommand(directory)}`);
  return code;
}
