import { objectsOf } from "../../read/kubernetesObjects";
import { programRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { collectUnknowns } from "../../engine/unknown";
import { elementReaders, isRecord, valueAt } from "../../../base/values";

const metadataAddress = "169.254.169.254/32";

/** Whether a policy denies the address to all pods. */
function deniesMetadata(object: unknown): boolean {
  const selector = valueAt(object, "spec", "endpointSelector");
  const isForAll = isRecord(selector) && Object.keys(selector).length === 0;
  const denied = elementReaders(valueAt(object, "spec", "egressDeny")).flatMap((read) =>
    elementReaders(valueAt(read(), "toCIDR")).map((cidr) => String(cidr())),
  );
  return isForAll && denied.includes(metadataAddress);
}

/** Every pod on a VPS can read the metadata service, which has the data of the server. */
export const metadataServiceIsDenied = programRule(
  {
    name: "metadata-service-is-denied",
    description: "No pod can reach the metadata service of Hetzner.",
    severity: "high",
    noAdmissionPolicy: "It needs another object: the network policy.",
    remediationSteps:
      "keep the CiliumClusterwideNetworkPolicy that denies 169.254.169.254/32 to `endpointSelector: {}`.",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    const hasVps = inputs.some(({ type }) => type === resourceType.server);
    const hasPods = inputs.some(({ type }) => type === resourceType.release);
    if (!hasVps || !hasPods) return;
    let isDenied = false;
    const check = inputs.map((resource) => () => {
      for (const { object } of objectsOf(resource, ["CiliumClusterwideNetworkPolicy"])) {
        if (deniesMetadata(object)) isDenied = true;
      }
    });
    collectUnknowns([
      () => {
        collectUnknowns(check);
      },
      () => {
        if (isDenied) return;
        const actual = "no policy denies it to every pod";
        report({
          subject: "metadata service",
          actual,
          expected: `egressDeny of ${metadataAddress}`,
        });
      },
    ]);
  },
);
