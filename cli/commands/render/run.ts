import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { checkWithEngine } from "../../../config/engineParser";
import { readStackFile } from "../../../config/stackFile";
import { loadSettings } from "../../../config/stackSettings";
import { hasSite } from "../../../config/planning/topology";
import { features } from "../../../features";
import type { Invocation } from "../../stack/command";
import { validateMachineConfigs } from "../../deploy/render/machineConfigs";
import {
  type RenderedFile,
  renderedFiles,
  snapshotCommand,
} from "../../deploy/render/renderedFiles";

function write(directory: string, { name, text }: RenderedFile): void {
  const file = path.join(directory, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text);
  console.log(`${file} (${Buffer.byteLength(text)} bytes)`);
}

export async function run({ stack }: Pick<Invocation, "stack">): Promise<number> {
  checkWithEngine(stack, readStackFile(".", stack));
  const settings = loadSettings(".", stack, features);
  const note = await validateMachineConfigs(settings, stack);
  if (note !== undefined) console.log(note);
  const directory = path.join("dist/render", stack);
  rmSync(directory, { recursive: true, force: true });
  for (const file of renderedFiles(settings)) write(directory, file);
  if (hasSite(settings, "vps"))
    console.log(`\nTo create the snapshot for new VPS:\n  ${snapshotCommand(settings)}`);
  return 0;
}
