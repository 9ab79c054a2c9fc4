import { clusterNodes, nodeSubject, nodeText } from "../../read/clusterNodes";
import { programRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";

/**
 * Nodes with the same name replace each other in Kubernetes. Nodes with the same address get the machine
 * config of each other.
 */
export const nodeNamesAndAddressesAreUnique = programRule(
  {
    name: "node-names-and-addresses-are-unique",
    description: "No two nodes have the same host name or address.",
    severity: "critical",
    noAdmissionPolicy: "Talos nodes are not Kubernetes objects.",
    remediationSteps: "give each entry of `hybrid:nodes` its own name and address.",
    thresholds: {},
  },
  ({ resources }, _settings, report) => {
    const nodes = clusterNodes(resources);
    const owners = { hostname: new Map<string, string>(), address: new Map<string, string>() };

    collectUnknowns(
      nodes.flatMap((node) =>
        (["hostname", "address"] as const).map((key) => () => {
          const subject = nodeSubject(node);
          const value = nodeText(node, key).toLowerCase();
          const owner = owners[key].get(value);
          if (owner === undefined) {
            owners[key].set(value, subject);
            return;
          }
          report({
            subject,
            actual: `${key} '${value}' is that of ${owner} too`,
            expected: "one that no other node has",
            urn: node.urn,
          });
        }),
      ),
    );
  },
);
