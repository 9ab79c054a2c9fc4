import { pathFinding } from "../../problems/finding";
import { textOrEmpty, valueAt } from "../../../base/values";
import { gatewayNames } from "../../model/cluster/hostnames";
import { covers } from "../../model/network/gatewayListeners";
import { placedPatchesFor } from "../../model/nodes/patches";
import { hasSite } from "../../model/nodes/topology";
import { changesFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import { type Check, nodesOf } from "../common/check";

const patchedField = "cluster.discovery.registries.service.endpoint";

/** The Gateway runs only after the nodes have found each other. Nodes in one LAN also do that without the service. */
export const ownDiscovery: Check = (settings) => {
  const nodes = nodesOf(settings);
  const ofPatches = nodes
    .flatMap(({ node }) => placedPatchesFor(node, settings.talosPatches))
    .map(
      ({ patch, path }) =>
        [`${path}.${patchedField}`, valueAt(patch, ...patchedField.split("."))] as const,
    );
  const endpoints = new Map([
    ["cluster.discoveryEndpoint", settings.cluster?.discoveryEndpoint],
    ...ofPatches,
  ]);
  const needsTunnels = nodes.length > 1 && hasSite(settings, "vps");
  return [...endpoints].flatMap(([path, value]): readonly Problem[] => {
    const url = textOrEmpty(value);
    const host = URL.parse(url)?.hostname.replace(/\.$/, "");
    if (host === undefined) return [];
    const names = gatewayNames(settings as Parameters<typeof gatewayNames>[0]);
    if (!names.some((name) => covers(name, host))) return [];
    return [
      {
        path,
        message: `expected a service outside of this cluster, got ${formatValue(url)}, a host name of its Gateway; the Gateway runs only after the nodes have found each other`,
        ...changesFix([{ path }], "run the service on another machine, under another host name"),
        ...(needsTunnels
          ? { finding: pathFinding("discovery-is-outside-the-cluster", path) }
          : { isWarning: true }),
      },
    ];
  });
};
