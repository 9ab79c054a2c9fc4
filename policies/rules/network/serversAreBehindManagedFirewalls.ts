import type { PolicyResource } from "@pulumi/policy";
import { isNodeMachine } from "../../read/ancestry";
import { attachedFirewalls } from "../../read/attachedFirewalls";
import { isSelectedByLabel, nodeServers, refersTo } from "../../read/selectedServers";
import { elementReaders, toStrings, valueAt } from "../../../base/values";
import { type Program, programRule, type Report } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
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

/** Whether the inputs of an attachment, or `applyTos` of a firewall, select a server. */
function selects(resource: PolicyResource, inputs: unknown, server: PolicyResource): boolean {
  if (resource.type === resourceType.firewall) {
    return elementReaders(valueAt(inputs, "applyTos")).some((read) => {
      const selector = valueAt(read(), "labelSelector");
      return typeof selector === "string" && selector !== ""
        ? isSelectedByLabel(server, selector)
        : refersTo(resource, "applyTos", () => valueAt(read(), "server"), server);
    });
  }
  return (
    toStrings(valueAt(inputs, "labelSelectors")).some((text) => isSelectedByLabel(server, text)) ||
    elementReaders(valueAt(inputs, "serverIds")).some((read) =>
      refersTo(resource, "serverIds", read, server),
    )
  );
}

/** The provider detaches each firewall that is not in `firewallIds` of the server, or fails. */
function checkSecondOwner(resource: PolicyResource, program: Program, report: Report): void {
  const { urn, name, type } = resource;
  const inputs = program.inputs.find((candidate) => candidate.urn === urn)?.props;
  const isFirewall = type === resourceType.firewall;
  const [firewall] = isFirewall ? [resource] : attachedFirewalls(resource, "firewallId").managed;
  const nodes = nodeServers(program.resources)
    .filter((server) => selects(resource, inputs, server))
    .filter((server) =>
      attachedFirewalls(server, "firewallIds").managed.every((own) => own.urn !== firewall?.urn),
    );
  if (firewall === undefined || nodes.length === 0) return;
  report({
    subject: `${isFirewall ? "firewall" : "firewall attachment"} '${name}'`,
    actual: `applies to ${nodes.map((server) => server.name).join(", ")}, whose next update would detach it or fail`,
    expected: "no server of a node",
    fix: "select only your other servers. To open a port of the nodes, list it in `hybrid:network.publishedPorts`.",
    offersExemption: true,
    urn,
  });
}

/**
 * Without a firewall, the internet reaches the maintenance API of Talos, which has no authentication. A
 * firewall from elsewhere may open ports that no rule checks.
 */
export const serversAreBehindManagedFirewalls = programRule(
  {
    name: "servers-are-behind-managed-firewalls",
    description:
      "The server of every node has a firewall, and this program manages all its firewalls. No other resource attaches one.",
    severity: "critical",
    noAdmissionPolicy: "Firewalls are not Kubernetes objects.",
    remediationSteps:
      "create an `hcloud.Firewall` in the program and use its id in `firewallIds` of the server.",
    thresholds: {},
  },
  (program, _settings, report) => {
    checkEach(program.resources, (resource) => {
      if (resource.type === resourceType.server && isNodeMachine(resource)) {
        checkServer(resource, report);
      }
      const isAttachment = resource.type === resourceType.firewallAttachment;
      if (isAttachment) checkAttachment(resource, report);
      if (isAttachment || resource.type === resourceType.firewall)
        checkSecondOwner(resource, program, report);
    });
  },
);
