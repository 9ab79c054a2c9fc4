import { changesFix, editFix, type Fix, removalFix } from "../../problems/fix";
import { majorityOf, topologyOf } from "../../model/nodes/topology";
import type { Problem } from "../../problems/problem";
import {
  type Check,
  hasValidRoles,
  nodeNames,
  nodesOf,
  type PartialSettings,
  withoutWorkers,
  firstOfSite,
} from "../common/check";

/** More etcd members make writes slower. */
const maximumCount = 7;

const controlPlanesOf = (settings: PartialSettings) =>
  nodesOf(withoutWorkers(settings)).filter(({ node }) => node.role === "controlplane");

const problem = (message: string, fix: Fix): Problem => ({ path: "nodes", message, ...fix });

/** Rejects a `cluster.apiThrough` that is not a control plane of the core site. */
export const apiEndpointNode: Check = (settings) => {
  const name = settings.cluster?.apiThrough;
  const { api, core } = topologyOf(settings);
  const names = api.flatMap((node) => node.name ?? []);
  if (name === undefined || !hasValidRoles(settings) || names.includes(name)) return [];
  const path = "cluster.apiThrough";
  const where = core === "vps" ? "on a VPS" : "at home";
  const message = `expected a control plane ${where} (${names.join(", ")}), got "${name}"`;
  return [{ path, message, ...removalFix(path) }];
};

function countProblems(settings: PartialSettings): readonly Problem[] {
  const members = controlPlanesOf(settings);
  const count = members.length;
  const { core } = topologyOf(settings);
  const surplus = members
    .toSorted((left, right) => Number(right.node.site === core) - Number(left.node.site === core))
    .slice(Math.min(count - 1, maximumCount));
  const fix =
    count > 3
      ? changesFix(surplus.map(({ path }) => ({ path: `${path}.role`, value: "worker" })))
      : editFix("add a control plane");
  const problems = [];
  if (count % 2 === 0) {
    const message = `expected an odd number of control planes, got ${count}; etcd tolerates no more failures than with ${count - 1}`;
    problems.push(problem(message, fix));
  }
  if (count > maximumCount) {
    problems.push(problem(`expected at most ${maximumCount} control planes, got ${count}`, fix));
  }
  return problems;
}

/** The core site must keep the quorum of etcd without the other one. */
function majorityProblems(settings: PartialSettings): readonly Problem[] {
  const members = controlPlanesOf(settings);
  const { core } = topologyOf(settings);
  const inCore = members.filter(({ node }) => node.site === core);
  const majority = majorityOf(members);
  if (inCore.length >= majority) return [];
  const other = core === "vps" ? "home" : "vps";
  const found = inCore.length === 0 ? "none" : `${inCore.length} (${nodeNames(inCore)})`;
  const [where, outage] =
    core === "vps" ? ["on VPS", "the home site is down"] : ["at home", "the VPS are unreachable"];
  const message = `expected at least ${majority} of ${members.length} control planes ${where}, got ${found}; etcd must keep its quorum while ${outage}`;
  const move = `add a control plane on site ${core}, in place of one on site ${other}`;
  const canBeCore = members.length - inCore.length >= majority;
  return [problem(message, editFix(canBeCore ? `${move}, or set 'cluster.core: ${other}'` : move))];
}

/** Checks that etcd has an odd number of members, most of them at the core site. */
export const controlPlanes: Check = (settings) => {
  if (!hasValidRoles(settings)) return [];
  if (controlPlanesOf(settings).length === 0) {
    const message = "expected 1 or 3 control planes, got 0";
    return [problem(message, editFix("set 'role: controlplane' for one node, or for three"))];
  }
  const problems = [...countProblems(settings), ...majorityProblems(settings)];
  return problems.map((found) => ({
    ...found,
    onlyListedCan: "be a member of the quorum of etcd",
  }));
};

/** Checks that the operators have a node at the core site, and that each worker runs workloads. */
export const workloadNodes: Check = (settings) => {
  const idle = nodesOf(settings)
    .filter(({ node }) => node.role === "worker" && node.workloads === false)
    .map(({ path: nodePath }): Problem => {
      const path = `${nodePath}.workloads`;
      const message = "expected only on a control plane, got false on a worker";
      return { path, message, ...removalFix(path) };
    });
  const { alwaysOn, api, core } = topologyOf(settings);
  if (!hasValidRoles(settings) || alwaysOn.length > 0 || api.length === 0 || idle.length > 0) {
    return idle;
  }
  const candidates = controlPlanesOf(settings).filter(({ node }) => node.site === core);
  if (candidates.length > 0 && candidates.every(({ node }) => "gpu" in node && node.gpu)) {
    const message = `expected a node without a GPU on site ${core}, got none; a node with a GPU runs only its users`;
    return [
      {
        ...problem(message, editFix("add a second VM as a worker, and move 'gpu' to it")),
        ...firstOfSite,
      },
    ];
  }
  const changes = candidates.map(({ path }) => ({ path: `${path}.workloads`, value: true }));
  const message = `expected a node on site ${core} that runs workloads, got none; the operators of the cluster run there`;
  return [
    { ...problem(message, changesFix(changes, `add a worker on site ${core}`)), ...firstOfSite },
  ];
};

/** Warns of a Proxmox host whose failure takes a quorum, in a cluster on several hosts. */
export const hostMajority: Check = (settings) => {
  const { hosts, domains, quorum } = topologyOf(settings);
  if (!hasValidRoles(settings) || hosts.length < 2) return [];
  const groups = {
    "control planes": controlPlanesOf(settings).map(({ node }) => node),
    "nodes of Vault": quorum,
  };
  return domains
    .filter(({ kind }) => kind === "host")
    .flatMap(({ name, nodes }) =>
      Object.entries(groups).flatMap(([what, members]): Problem[] => {
        const held = members.filter((member) => nodes.includes(member));
        if (members.length < 3 || held.length < majorityOf(members)) return [];
        const names = held.map((node) => node.name).join(", ");
        const message = `expected a minority of the ${what} on each Proxmox host, got ${held.length} of ${members.length} on ${name} (${names}); they lose their quorum when it fails`;
        const fix = editFix("give each of these nodes another 'host' before its VM is created");
        return [{ ...problem(message, fix), isWarning: true }];
      }),
    );
};
