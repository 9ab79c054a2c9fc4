import type { PolicyResource } from "@pulumi/policy";
import { isNodeMachine } from "../../read/ancestry";
import { attachedFirewalls } from "../../read/attachedFirewalls";
import { type Report, stackRule } from "../../engine/rule";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { checkEach } from "../../engine/unknown";

function checkServer(server: PolicyResource, report: Report): void {
  const subject = `server '${server.name}'`;
  const { urn } = server;
  const { managed, foreignIds, requireAll } = attachedFirewalls(server, "firewallIds");
  if (managed.length === 0) {
    const actual = "no firewall of this program is attached";
    report({ subject, actual, expected: "at least one", urn });
  }
  if (foreignIds.length > 0) {
    const actual = `firewall ids ${foreignIds.join(", ")} are not all this program's`;
    report({ subject, actual, expected: "firewalls of this program only", urn });
    return;
  }
  requireAll();
}

function checkAttachment(attachment: PolicyResource, report: Report): void {
  if (attachedFirewalls(attachment, "firewallId").managed.length > 0) return;
  report({
    subject: `firewall attachment '${attachment.name}'`,
    actual: "attaches a firewall that is not this program's",
    expected: "firewalls of this program only",
    urn: attachment.urn,
  });
}

/**
 * Without a firewall, the internet reaches the maintenance API of Talos, which has no authentication. A
 * firewall from elsewhere may open ports that no rule checks.
 */
export const serversAreBehindManagedFirewalls = stackRule(
  {
    name: "servers-are-behind-managed-firewalls",
    description:
      "The server of every node has a firewall, and this program manages all its firewalls.",
    severity: "critical",
    remediationSteps:
      "create an `hcloud.Firewall` in the program and use its id in `firewallIds` of the server.",
    thresholds: {},
  },
  (resources, _settings, report) => {
    checkEach(resources, (resource) => {
      if (resource.type === resourceType.server && isNodeMachine(resource)) {
        checkServer(resource, report);
      }
      if (resource.type === resourceType.firewallAttachment) checkAttachment(resource, report);
    });
  },
);
