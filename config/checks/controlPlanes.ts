import { changesFix, editFix, type Fix, removalFix } from "../fix";
import type { Problem } from "../problem";
import { type Check, hasValidRoles, nodeNames, nodesOf } from "./check";

/** More etcd members make writes slower. */
const maximumCount = 7;

/** Rejects a `cluster.apiThrough` that is not a control plane on a VPS. */
export const apiEndpointNode: Check = (settings) => {
  const name = settings.cluster?.apiThrough;
  const names = nodesOf(settings)
    .filter(({ node }) => node.role === "controlplane" && node.site === "vps")
    .flatMap(({ node }) => node.name ?? []);
  if (name === undefined || !hasValidRoles(settings) || names.includes(name)) return [];
  const path = "cluster.apiThrough";
  const message = `expected a control plane on a VPS (${names.join(", ")}), got "${name}"`;
  return [{ path, message, ...removalFix(path) }];
};

/** Checks that etcd keeps its quorum after the failure of any node, and of the home site. */
export const controlPlanes: Check = (settings) => {
  if (!hasValidRoles(settings)) return [];
  const members = nodesOf(settings).filter(({ node }) => node.role === "controlplane");
  const onVps = members.filter(({ node }) => node.site === "vps");
  const count = members.length;
  const problem = (message: string, fix: Fix): Problem => ({ path: "nodes", message, ...fix });

  if (count < 2) {
    const message = `expected at least 3 control planes, got ${count}; with fewer, etcd tolerates no failure`;
    return [problem(message, editFix("add control planes, two of them on site vps"))];
  }
  const surplus = [...onVps, ...members.filter(({ node }) => node.site === "home")].slice(
    Math.min(count - 1, maximumCount),
  );
  const countFix =
    count > 3
      ? changesFix(surplus.map(({ path }) => ({ path: `${path}.role`, value: "worker" })))
      : editFix("add a control plane");
  const problems = [];
  if (count % 2 === 0) {
    const message = `expected an odd number of control planes, got ${count}; etcd tolerates no more failures than with ${count - 1}`;
    problems.push(problem(message, countFix));
  }
  if (count > maximumCount) {
    const message = `expected at most ${maximumCount} control planes, got ${count}`;
    problems.push(problem(message, countFix));
  }
  const quorum = Math.floor(count / 2) + 1;
  if (onVps.length < quorum) {
    const found = onVps.length === 0 ? "none" : `${onVps.length} (${nodeNames(onVps)})`;
    const message = `expected at least ${quorum} of ${count} control planes on VPS, got ${found}; etcd must keep its quorum while the home site is down`;
    const fix = editFix("add a control plane on site vps, in place of one at home");
    problems.push(problem(message, fix));
  }
  return problems;
};
