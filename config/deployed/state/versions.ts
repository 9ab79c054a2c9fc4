import { z } from "zod";
import { resourcesSync } from "../../../base/pulumi/cli";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { isRecord, valueAt } from "../../../base/values";
import { newestTalos } from "../../../catalog/talosVersions";
import { assumedTalos } from "../../../migrations/state/assumedTalos";

const versionsSchema = z.object({ talosVersion: z.string(), kubernetesVersion: z.string() });

export type ClusterVersions = z.infer<typeof versionsSchema>;

export const versionKeys = versionsSchema.keyof().options;

/** The versions of the last deployment, from the resources of a state. */
export function deployedVersions(resources: unknown): ClusterVersions | undefined {
  const all: readonly unknown[] = Array.isArray(resources) ? resources : [];
  const cluster = all.find((resource) => valueAt(resource, "type") === resourceType.hybridCluster);
  return versionsSchema.safeParse(valueAt(cluster, "inputs", "cluster")).data;
}

const unknownTalos =
  `hybrid:cluster.talosVersion: is not set, and 'pulumi stack export' failed, so this run assumes ${assumedTalos}. ` +
  `Fix: set the release that the nodes run, or ${newestTalos} for a new cluster`;

/**
 * Adds the deployed versions to a section `cluster` that lacks them, so that a new default changes no
 * cluster. The engine returns the state only asynchronously, so this asks the CLI. If that fails, it assumes a Talos.
 *
 * @param stack `<organization>/<project>/<stack>`
 */
export function withDeployedVersions(
  cluster: unknown,
  stack: string,
  readState: () => unknown = () => resourcesSync({ stack }),
  onUnknownTalos: (warning: string) => unknown = () => undefined,
): unknown {
  if (!isRecord(cluster) || versionKeys.every((key) => key in cluster)) return cluster;
  const resources = readState();
  if (resources !== undefined) return { ...deployedVersions(resources), ...cluster };
  if (!("talosVersion" in cluster)) onUnknownTalos(unknownTalos);
  return { talosVersion: assumedTalos, ...cluster };
}
