import { isDeepStrictEqual } from "node:util";
import { kubernetesImages } from "../../../catalog/images";
import { printedChange } from "../../../config/problems/printedFix";
import { type Json, textAt } from "../../../base/json";
import { formatValue } from "../../../config/problems/problem";
import type { Role } from "../../../config/sections/settings";
import {
  type HeldVersions,
  type KubernetesPart,
  kubernetesParts,
} from "../../../config/deployed/state/upgradeRun";
import { minorDistance, tagOf } from "../../../base/versions";
import { versionObstacle } from "../../../catalog/talosVersions";
import { keyName } from "../../../config/problems/wording";
import { isInline } from "../../../base/pulumi/run";

/** Where a machine config has the images of each part of Kubernetes. */
export const imageFields = {
  apiServer: [["cluster", "apiServer"]],
  controllers: [
    ["cluster", "controllerManager"],
    ["cluster", "scheduler"],
  ],
  kubelet: [["machine", "kubelet"]],
} as const satisfies Record<KubernetesPart, unknown>;

export const partsOf = (role: Role): readonly KubernetesPart[] =>
  role === "controlplane" ? kubernetesParts : ["kubelet"];

/** The image that the last of the documents sets in a field; empty if none does. */
export const imageIn = (documents: readonly Json[], ...field: readonly string[]): string =>
  documents
    .map((document) => textAt(document, ...field, "image"))
    .findLast((image) => image !== "") ?? "";

/** Patches that keep parts of Kubernetes at their running version during an upgrade. */
export const heldVersionPatches = (role: Role, held: HeldVersions = {}): readonly object[] =>
  partsOf(role).flatMap((part) => {
    const version = held[part];
    if (version === undefined) return [];
    return imageFields[part].map(([section, name]) => ({
      [section]: { [name]: { image: `${kubernetesImages[name]}:${version}` } },
    }));
  });

/** Whether a patch is one of `heldVersionPatches`, with any version. */
export function isHeldVersionPatch(patch: unknown): boolean {
  const [, version] = /:(v[^":]+)"/.exec(JSON.stringify(patch)) ?? [];
  if (version === undefined) return false;
  const held = Object.fromEntries(kubernetesParts.map((part) => [part, version]));
  return heldVersionPatches("controlplane", held).some((own) => isDeepStrictEqual(own, patch));
}

const guarded = [
  ["cluster.talosVersion", "machine", "install"],
  ["cluster.kubernetesVersion", "cluster", "apiServer"],
  ["cluster.kubernetesVersion", "machine", "kubelet"],
] as const;

/**
 * The error for a change of a node's documents that only an upgrade may make.
 *
 * @param isUpgrade then only for a change that no upgrade can make
 */
export function versionChange(
  before: readonly Json[],
  after: readonly Json[],
  stack: string,
  isUpgrade = false,
): string | undefined {
  for (const [key, ...field] of guarded) {
    const [old, wanted] = [before, after].map((documents) => tagOf(imageIn(documents, ...field)));
    if (!old || !wanted || old === wanted) continue;
    if (key === "cluster.kubernetesVersion" && minorDistance(old, wanted) === 0) continue;
    const got = `got ${formatValue(wanted)} for ${formatValue(old)}`;
    const upgrade = `hybrid upgrade --stack ${stack}`;
    const byHand = isInline()
      ? ". An inline program: docs/pulumi/components.md#without-the-command"
      : "";
    const obstacle = versionObstacle(old, wanted);
    if (isUpgrade && obstacle === undefined) continue;
    return obstacle === undefined
      ? `${keyName(key)}: 'hybrid up' does not upgrade running nodes, ${got}. Fix: ${upgrade}${byHand}`
      : `${keyName(key)}: ${obstacle}, ${got}. Fix: ${printedChange({ path: key, value: old }, stack)}, or set the next minor version and run '${upgrade}'`;
  }
  return undefined;
}
