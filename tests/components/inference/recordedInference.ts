import { GpuInference } from "../../../components/gpuInference";
import type { Vault } from "../../../components/vault";
import { type Recorded, record } from "../../support/record";
import { type Overrides, type SettingsInput, settings } from "../../support/settings";
import { standInCluster } from "../standInCluster";

export type InferenceInput = Overrides<NonNullable<SettingsInput["inference"]>>;

export const hostname = "ai.example.org";
export const models = [
  { name: "qwen3:14b", weightsMiB: 8_871, cacheKiBPerToken: 160 },
  { name: "nomic-embed-text:v1.5", weightsMiB: 262, cacheKiBPerToken: 0 },
];

/** Resources of GpuInference for the prod stack with the given overrides. */
export function recordInference(inference: InferenceInput = {}): Promise<Recorded[]> {
  const stack = settings({ inference: { hostname, models, ...inference } });
  const vault = { ready: [] } as unknown as Vault;
  return record((opts) => {
    const cluster = standInCluster({ settings: stack }, opts);
    return new GpuInference("ai", { cluster, vault }, opts);
  });
}
