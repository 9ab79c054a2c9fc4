import type { PolicyResource } from "@pulumi/policy";
import { known } from "../engine/unknown";
import { ancestorOfType } from "./ancestry";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { formatJson } from "../../base/values";

/** A cluster of the stack with its nodes. */
export interface Cluster {
  readonly name: string;
  readonly urn?: string | undefined;
  readonly nodes: readonly PolicyResource[];
}

export function clusterNodes(resources: readonly PolicyResource[]): readonly PolicyResource[] {
  return resources.filter(({ type }) => type === resourceType.talosNode);
}

/** All clusters, and one more for nodes outside of them. */
export function clusters(resources: readonly PolicyResource[]): readonly Cluster[] {
  const components = resources.filter(({ type }) => type === resourceType.hybridCluster);
  const nodes = clusterNodes(resources);
  const ownerOf = (node: PolicyResource): string | undefined =>
    ancestorOfType(node, resourceType.hybridCluster)?.urn;
  const stray = nodes.filter((node) => ownerOf(node) === undefined);

  return [
    ...components.map(({ name, urn }) => ({
      name: `cluster '${name}'`,
      urn,
      nodes: nodes.filter((node) => ownerOf(node) === urn),
    })),
    ...(stray.length > 0 ? [{ name: "nodes outside a cluster", nodes: stray }] : []),
  ];
}

/** Name of a node in messages and exemptions. */
export function nodeSubject({ name }: PolicyResource): string {
  return `node '${name}'`;
}

/** An output of a node as text. */
export function nodeText(
  node: PolicyResource,
  key: "site" | "role" | "hostname" | "address",
): string {
  const value: unknown = node.props[key];
  return typeof value === "string" ? value : formatJson(value);
}

/** The addresses of the control planes, without those that Hetzner has yet to assign. Undefined without a control plane. */
export function controlPlaneAddresses(
  resources: readonly PolicyResource[],
): readonly string[] | undefined {
  const controlPlanes = clusterNodes(resources).filter(
    (node) => nodeText(node, "role") === "controlplane",
  );
  if (controlPlanes.length === 0) return undefined;
  return controlPlanes.flatMap((node) => known(() => nodeText(node, "address"))?.value ?? []);
}

/** Number of control planes on each site. */
export function controlPlanesBySite({ nodes }: Cluster): {
  readonly vps: number;
  readonly home: number;
  readonly all: number;
} {
  const controlPlanes = nodes.filter((node) => nodeText(node, "role") === "controlplane");
  const on = (site: string): number =>
    controlPlanes.filter((node) => nodeText(node, "site") === site).length;
  return { vps: on("vps"), home: on("home"), all: controlPlanes.length };
}
