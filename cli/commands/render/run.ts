import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { snapshotCommands } from "../../../components/talosNode/machines/snapshotCommands";
import { checkWithEngine } from "../../../platform/stackFile/engineParser";
import { hasSite } from "../../../config/model/nodes/topology";
import { validateMachineConfigs } from "../../deploy/render/machineConfigs";
import { renderedFiles } from "../../deploy/render/renderedFiles";
import type { Invocation } from "../../stack/command";
import { readStack } from "../../stack/readStack";
import { mayBeDeployed } from "../../stack/selectStack";
import { plannedSettings } from "../../stack/state/clusterVersions";

export async function run(invocation: Invocation): Promise<number> {
  const { directory, stack, terminal } = invocation;
  const stackFile = readStack(directory, stack).text;
  checkWithEngine(stack, stackFile);
  const settings = mayBeDeployed(stackFile)
    ? await plannedSettings(invocation)
    : invocation.settings;
  const note = await validateMachineConfigs(settings, stack);
  if (note !== undefined) terminal.print(note);
  const folder = path.join("dist/render", stack);
  rmSync(path.join(directory, folder), { recursive: true, force: true });
  for (const { name, text } of renderedFiles(settings)) {
    const file = path.join(directory, folder, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
    terminal.print(`${path.join(folder, name)} (${Buffer.byteLength(text)} bytes)`);
  }
  if (hasSite(settings, "vps"))
    terminal.print(`\nTo create the snapshot for new VPS:\n${snapshotCommands(settings)}`);
  return 0;
}
