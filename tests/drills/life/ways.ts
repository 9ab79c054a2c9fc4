import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { claimedGib } from "../../../config/model/cost/quantity";
import { type JsonObject, textAt } from "../../../base/json";
import { sum } from "../../../base/sum";
import type { WayResource } from "../../support/volumeWays";
import type { Cluster } from "../grounds/cluster/cluster";
import type { Owner, Typed } from "../harness/owner";
import { summaryFile } from "./summary";

type Groups = readonly (readonly WayResource[])[];

/** Each resource of a group follows the one before it. */
const programOf = (groups: Groups): string => `
import * as pulumi from "@pulumi/pulumi";
export default function ({ inCluster, providers }) {
  for (const group of ${JSON.stringify(groups)}) {
    let dependsOn = [];
    for (const { type, name, inputs, transformed } of group) {
      const place = type.startsWith("hcloud:") ? { provider: providers.hetzner } : inCluster;
      const transforms = transformed ? [({ props, opts }) => ({ props: { ...props, ...transformed }, opts })] : [];
      dependsOn = [new pulumi.CustomResource(type, name, inputs, pulumi.mergeOptions(place, { dependsOn, transforms }))];
    }
  }
}`;

/** Makes the resources the owner's code, and previews them with the policy pack. */
export function previewWays(owner: Owner, groups: Groups): Promise<Typed> {
  mkdirSync(path.join(owner.project, "custom"), { recursive: true });
  writeFileSync(path.join(owner.project, "custom", "index.ts"), programOf(groups));
  return owner.hybrid(["preview", "--live", "--summary", summaryFile]);
}

/** The sections at the end of a rejected preview, by their keys. */
export function offeredSections({ output }: Typed): JsonObject {
  const [, sections = "{}"] = /^To allow it instead.*\n((?: .*\n?)+)/m.exec(output) ?? [];
  return parse(sections) as JsonObject;
}

/** Writes such sections into the stack file. */
export function paste(owner: Owner, sections: JsonObject): void {
  owner.edit((file) => {
    for (const [key, section] of Object.entries(sections))
      file.setIn(["config", key], file.createNode(section));
  });
}

interface BoundClaim {
  readonly name: string;
  /** As requested, because the simulated drivers enlarge no volume. */
  readonly gib: number;
  /** Undefined for a volume of any other driver. */
  readonly site: string | undefined;
}

const driverSites: Readonly<Record<string, string>> = {
  "csi.hetzner.cloud": "vps",
  "csi.proxmox.sinextra.dev": "home",
};

export async function boundClaims(cluster: Cluster): Promise<readonly BoundClaim[]> {
  const claims = await cluster.client().list("v1", "PersistentVolumeClaim");
  const volumes = await cluster.client().list("v1", "PersistentVolume");
  return claims.flatMap((claim) => {
    const volume = volumes.find((one) => one.metadata.name === textAt(claim, "spec", "volumeName"));
    if (volume === undefined) return [];
    const driver = textAt(volume, "metadata", "annotations", "pv.kubernetes.io/provisioned-by");
    const gib = claimedGib(textAt(claim, "spec", "resources", "requests", "storage")) ?? 0;
    return { name: claim.metadata.name, gib, site: driverSites[driver] };
  });
}

/** Their number and their GiB. */
export const totalOf = (claims: readonly BoundClaim[]): readonly number[] => [
  claims.length,
  sum(claims.map(({ gib }) => gib)),
];
