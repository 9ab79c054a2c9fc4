import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parse, stringify } from "yaml";
import { type JsonObject, mergeJson } from "../../base/json";
import { root } from "../../base/root";
import { readStackFile } from "../../platform/stackFile/stackFile";
import { Lab, type LabNetworks } from "../lab";

/** Networks that no test in another process uses. */
export const networks = (): LabNetworks => {
  const prefix = `127.${128 + (process.pid % 100)}`;
  const worker = 2 * Number(process.env["JEST_WORKER_ID"] ?? 1);
  return { publicPrefix: `${prefix}.${worker}`, homePrefix: `${prefix}.${worker + 1}` };
};

/** `Pulumi.lab.yaml` with some settings changed, by section. */
export function labStackFile(changes: JsonObject): string {
  const { config } = parse(readStackFile(root, "lab")) as { config: JsonObject };
  const prefixed = Object.entries(changes).map(([key, value]) => [`hybrid:${key}`, value]);
  return stringify({ config: mergeJson(config, Object.fromEntries(prefixed) as JsonObject) });
}

export const testLab = (stackFile: string): Lab =>
  new Lab({
    root,
    stackFile,
    networks: networks(),
    timingProfile: "fast",
    directory: mkdtempSync(path.join(tmpdir(), "hybrid-lab-")),
  });
