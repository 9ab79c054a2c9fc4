import { privateRanges } from "../../../base/specialNetworks";
import { nameList } from "../../engine/nameList";
import type { PolicyResource } from "@pulumi/policy";
import { reach } from "../../read/addresses";
import { ancestors } from "../../read/ancestry";
import { clusterNodes, nodeSubject, nodeText } from "../../read/clusterNodes";
import { type Report, programRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { checkEach, collectUnknowns } from "../../engine/unknown";
import { elementReaders, formatJson, valueAt } from "../../../base/values";

function checkRole(node: PolicyResource, vpsWorkersAllowed: boolean, report: Report): void {
  const site = nodeText(node, "site");
  const role = nodeText(node, "role");
  if (site === "vps" && role !== "controlplane" && !vpsWorkersAllowed) {
    report({
      subject: nodeSubject(node),
      actual: `a VPS with role ${role}`,
      expected: "role controlplane",
      urn: node.urn,
      allowedBy: { vpsWorkersAllowed: true },
    });
  }
}

function checkAddress(node: PolicyResource, ranges: readonly string[], report: Report): void {
  const site = nodeText(node, "site");
  const address = nodeText(node, "address");
  const expected = { vps: "public", home: "private" }[site];
  const actual = reach(address, ranges);
  if (expected === undefined) {
    report({
      subject: nodeSubject(node),
      actual: `site ${site}`,
      expected: "vps or home",
      urn: node.urn,
    });
  } else if (actual !== expected) {
    report({
      subject: nodeSubject(node),
      actual: `address ${address} on site ${site} is ${actual ?? "no IPv4 address"}`,
      expected: `a ${expected} IPv4 address`,
      urn: node.urn,
    });
  }
}

function checkPublicNet(server: PolicyResource, report: Report): void {
  checkEach(elementReaders(server.props["publicNets"]), (read) => {
    const enabled = valueAt(read(), "ipv4Enabled");
    if (enabled === false) {
      report({
        subject: `server '${server.name}'`,
        actual: `public IPv4 is ${formatJson(enabled)}`,
        expected: "true",
        urn: server.urn,
      });
    }
  });
}

const guestNouns: Readonly<Record<string, string>> = {
  [resourceType.homeVm]: "VM",
  [resourceType.homeContainer]: "container",
};

/** Checks the address that Proxmox gives a VM or container. */
function checkGuest(guest: PolicyResource, ranges: readonly string[], report: Report): void {
  checkEach(elementReaders(valueAt(guest.props["initialization"], "ipConfigs")), (read) => {
    const value = valueAt(read(), "ipv4", "address") ?? "dhcp";
    const address = typeof value === "string" ? value : formatJson(value);
    if (address === "dhcp") return;
    const actual = reach(address.replace(/\/\d+$/, ""), ranges);
    if (actual === "private") return;
    report({
      subject: `${guestNouns[guest.type] ?? "guest"} '${guest.name}'`,
      actual: `address ${address} at home is ${actual ?? "no IPv4 address"}`,
      expected: "a private IPv4 address, or dhcp",
      urn: guest.urn,
    });
  });
}

/**
 * Home is behind NAT and reaches a VPS only at a public IPv4 address. A home node with such an address
 * is on the internet without a firewall of this program.
 */
export const onlyVpsNodesArePublic = programRule(
  {
    name: "only-vps-nodes-are-public",
    description: "VPS nodes have a public IPv4 address, and home nodes have none.",
    severity: "high",
    noAdmissionPolicy: "Talos nodes are not Kubernetes objects.",
    remediationSteps:
      "in `hybrid:nodes`, give home nodes an address of the home network, and VPS nodes a primary IPv4.",
    thresholds: {
      vpsWorkersAllowed: {
        type: "boolean",
        default: true,
        description: "Whether a VPS may be a worker.",
      },
      privateCidrs: nameList("IPv4 ranges that are not public.", ...privateRanges),
    },
  },
  ({ resources }, { vpsWorkersAllowed, privateCidrs }, report) => {
    const nodes = clusterNodes(resources);
    const isNodeOfVps = (ancestor: PolicyResource): boolean =>
      nodes.includes(ancestor) && nodeText(ancestor, "site") === "vps";
    const servers = resources.filter(({ type }) => type === resourceType.server);
    const guests = resources.filter(({ type }) => type in guestNouns);

    collectUnknowns([
      ...nodes.flatMap((node) => [
        () => {
          checkRole(node, vpsWorkersAllowed, report);
        },
        () => {
          checkAddress(node, privateCidrs, report);
        },
      ]),
      ...servers.map((server) => () => {
        if (ancestors(server).some(isNodeOfVps)) checkPublicNet(server, report);
      }),
      ...guests.map((guest) => () => {
        checkGuest(guest, privateCidrs, report);
      }),
    ]);
  },
);
