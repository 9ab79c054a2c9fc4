import { z } from "zod";
import { releaseVersion } from "./formats";

/** Environment variable that `hybrid upgrade` sets for its Pulumi runs: `HeldVersions` as JSON. */
export const upgradeVariable = "HYBRID_UPGRADE";

/** The parts of Kubernetes in the order of an upgrade. None may be newer than an API server. */
export const kubernetesParts = ["apiServer", "controllers", "kubelet"] as const;
export type KubernetesPart = (typeof kubernetesParts)[number];

/** Versions of the parts that a run of `hybrid upgrade` does not upgrade yet. */
export type HeldVersions = Readonly<Partial<Record<KubernetesPart, string>>>;

const schema = z.partialRecord(z.enum(kubernetesParts), releaseVersion);

/** @returns undefined for any text that `hybrid upgrade` does not set */
export function parseHeldVersions(text = ""): HeldVersions | undefined {
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}
