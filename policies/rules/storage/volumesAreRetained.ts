import type { ResourceValidationArgs } from "@pulumi/policy";
import { eachObject, type KubernetesObject } from "../../read/kubernetesObjects";
import { eachClass } from "../../read/programClaims";
import { objectRule } from "../../engine/contentRule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { formatJson, valueAt } from "../../../base/values";
import { checkEach } from "../../engine/unknown";
import type { Report } from "../../engine/rule";

function expectRetain(
  owner: { readonly subject: string },
  field: string,
  value: unknown,
  report: Report,
): void {
  if (value === "Retain") return;
  report({
    subject: owner.subject,
    actual: `${field} is ${formatJson(value)}`,
    expected: "Retain",
  });
}

function checkClasses(resource: ResourceValidationArgs, report: Report): void {
  eachClass(resource, (storageClass) => {
    // No patch can change it.
    if (storageClass.isPatch) return;
    expectRetain(storageClass, "reclaimPolicy", storageClass.reclaimPolicy, report);
  });
}

function checkPersistentVolume(manifest: KubernetesObject, report: Report): void {
  if (manifest.kind !== "PersistentVolume") return;
  // The default of a volume that no driver creates is Retain.
  const policy = valueAt(manifest.object, "spec", "persistentVolumeReclaimPolicy") ?? "Retain";
  expectRetain(manifest, "persistentVolumeReclaimPolicy", policy, report);
}

/** Where an object states what happens to its claims; undefined for a kind without such a policy. */
function retentionPathOf({ kind, group }: KubernetesObject): readonly string[] | undefined {
  if (kind === "StatefulSet") return ["spec", "persistentVolumeClaimRetentionPolicy"];
  if (kind === "MariaDB" && group === "k8s.mariadb.com")
    return ["spec", "storage", "pvcRetentionPolicy"];
  return undefined;
}

function checkClaimRetention(manifest: KubernetesObject, report: Report): void {
  const path = retentionPathOf(manifest);
  if (path === undefined) return;
  checkEach(["whenDeleted", "whenScaled"], (field) => {
    const policy = valueAt(manifest.object, ...path, field);
    // The default of both is Retain.
    if (policy !== undefined) expectRetain(manifest, field, policy, report);
  });
}

function checkObjects(resource: ResourceValidationArgs, report: Report): void {
  eachObject(resource, (manifest) => {
    checkPersistentVolume(manifest, report);
    checkClaimRetention(manifest, report);
  });
}

function checkHetznerVolume(
  { type, name, props, opts }: ResourceValidationArgs,
  report: Report,
): void {
  if (type !== resourceType.volume) return;
  if (props["deleteProtection"] === true || opts.protect) return;
  report({
    subject: `volume '${name}'`,
    actual: "can be deleted",
    expected: "deleteProtection: true",
  });
}

/** With `Delete`, a deleted claim or database takes its data with it. */
export const volumesAreRetained = objectRule(
  {
    name: "volumes-are-retained",
    description: "Volumes remain when their claim, database or cluster is deleted.",
    severity: "critical",
    remediationSteps:
      "set `reclaimPolicy: Retain` on classes, `whenDeleted` and `whenScaled` to Retain, and `deleteProtection: true` on Hetzner volumes.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    checkEach([checkClasses, checkObjects, checkHetznerVolume], (check) => {
      check(resource, report);
    });
  },
);
