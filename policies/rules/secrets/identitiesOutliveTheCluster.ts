import type { PolicyResource } from "@pulumi/policy";
import { ancestorOfType } from "../../read/ancestry";
import { programRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";

/** Machine secrets, and every resource of PersistentAuth. */
function isIdentity(resource: PolicyResource): boolean {
  const { type } = resource;
  if (type.startsWith("pulumi:providers:")) return false;
  return (
    type === resourceType.machineSecrets ||
    ancestorOfType(resource, resourceType.persistentAuth) !== undefined
  );
}

/**
 * Nodes with other machine secrets cannot join the cluster again, and data that is encrypted with a lost
 * key is lost.
 */
export const identitiesOutliveTheCluster = programRule(
  {
    name: "identities-outlive-the-cluster",
    description:
      "Machine secrets and keys are protected, and are not children of the cluster's component.",
    severity: "critical",
    noAdmissionPolicy: "It reads resource options.",
    remediationSteps: "create the resource in PersistentAuth with `protect: true`.",
    thresholds: {},
  },
  ({ resources }, _settings, report) => {
    for (const resource of resources.filter(isIdentity)) {
      const subject = `'${resource.name}' (${resource.type})`;
      const cluster = ancestorOfType(resource, resourceType.hybridCluster);
      const { urn } = resource;
      if (!resource.opts.protect) {
        report({ subject, actual: "can be deleted", expected: "protect: true", urn });
      }
      if (cluster !== undefined) {
        const actual = `is a child of cluster '${cluster.name}' and is deleted with it`;
        report({ subject, actual, expected: "a parent outside the cluster", urn });
      }
    }
  },
);
