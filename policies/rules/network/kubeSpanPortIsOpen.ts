import type { PolicyResource } from "@pulumi/policy";
import { isNodeMachine } from "../../read/ancestry";
import { attachedFirewalls } from "../../read/attachedFirewalls";
import { isCovered, opened, type PortSpan } from "../../read/firewalls";
import { programRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { checkEach, unchecked } from "../../engine/unknown";
import { elementReaders, valueAt } from "../../../base/values";

function opensToEveryone(rule: unknown, span: PortSpan): boolean {
  if (valueAt(rule, "direction") !== "in") return false;
  const opens = opened(rule);
  if (opens === undefined || !isCovered(span, [opens])) return false;
  return elementReaders(valueAt(rule, "sourceIps")).some((read) => read() === "0.0.0.0/0");
}

/** Whether a firewall accepts the ports. An unknown rule matters only where no other one accepts them. */
function letsIn(firewall: PolicyResource, span: PortSpan): boolean {
  if (Object.keys(firewall.props).length === 0) {
    throw unchecked([`the rules of firewall '${firewall.name}' can't be known during preview`]);
  }
  const opening: unknown[] = [];
  try {
    checkEach(elementReaders(firewall.props["rules"]), (read) => {
      const rule = read();
      if (opensToEveryone(rule, span)) opening.push(rule);
    });
  } catch (error) {
    if (opening.length === 0) throw error;
  }
  return opening.length > 0;
}

/** Home is behind NAT, and its address changes. It opens every tunnel to the VPS. */
export const kubeSpanPortIsOpen = programRule(
  {
    name: "kube-span-port-is-open",
    description: "The firewall of every VPS node accepts KubeSpan from everywhere.",
    severity: "critical",
    noAdmissionPolicy: "Firewalls are not Kubernetes objects.",
    remediationSteps:
      "attach the cluster's firewall in `firewallIds`, with a rule for 51820/udp from 0.0.0.0/0.",
    thresholds: {
      kubeSpanPort: {
        type: "integer",
        minimum: 1,
        maximum: 65535,
        default: 51820,
        description: "UDP port of KubeSpan; Talos has no setting for it.",
      },
    },
  },
  ({ resources }, { kubeSpanPort }, report) => {
    const span = { protocol: "udp", from: kubeSpanPort, to: kubeSpanPort };
    checkEach(
      resources.filter(
        (resource) => resource.type === resourceType.server && isNodeMachine(resource),
      ),
      (server) => {
        const { managed } = attachedFirewalls(server, "firewallIds");
        const names = managed
          .map(({ name }) => `'${name}'`)
          .toSorted()
          .join(", ");
        if (managed.some((firewall) => letsIn(firewall, span))) return;
        report({
          subject: `server '${server.name}'`,
          actual:
            names === ""
              ? "no firewall of this program is attached"
              : `its firewall ${names} does not accept ${kubeSpanPort}/udp from 0.0.0.0/0`,
          expected: `a firewall that accepts ${kubeSpanPort}/udp from 0.0.0.0/0`,
          urn: server.urn,
        });
      },
    );
  },
);
