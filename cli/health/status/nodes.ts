import { isReady } from "../../../components/shared/kubernetes/readiness";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { Node } from "../../../base/kubernetes/kinds/builtIn";
import { isOwnMachine } from "../../../config/model/nodes/topology";
import type { NodeSettings } from "../../../config/sections/settings";
import { siteLabelKey } from "../../../config/names/siteLabel";
import {
  conditionOf,
  createdAt,
  findNamed,
  hasCondition,
  isCordoned,
  labelOf,
  nameOf,
  nodeAddressOf,
} from "../../stack/cluster/objects";
import { lostGpuProblem } from "./components/gpu";
import { daySeconds, deployOr, limited, type StatusContext } from "./context";
import { outOfService } from "./placementCause";
import { type NodeStatus, type Problem, worstOf } from "./report";
import { roomOnNode } from "./room";

const pressures = {
  MemoryPressure: "memory",
  DiskPressure: "disk space",
  PIDPressure: "processes",
};

/** A new node becomes ready when Cilium runs on it. */
const joiningSeconds = 300;

function problemsOf(
  context: StatusContext,
  node: Node | undefined,
  site: string,
): readonly Problem[] {
  const doctor = `hybrid doctor --stack ${context.stack}`;
  if (node === undefined) {
    const next = deployOr(context, doctor);
    return [{ kind: "missing", state: "missing", cause: "it has not joined the cluster", next }];
  }
  const ready = conditionOf(node, "Ready");
  if (ready?.status === "Unknown") {
    const isOwn = isOwnMachine(
      allNodes(context.settings).find(({ name }) => name === nameOf(node)),
    );
    const atHome = isOwn
      ? "its power, its cable and its screen"
      : "its VM, its host and the connection of home";
    const where = site === "home" ? atHome : "its server";
    const next = `check ${where}: ${doctor} (docs/runbooks/nodes.md#a-node-or-a-site-is-lost)`;
    return [{ kind: "node", state: "down", cause: "it does not respond", next }];
  }
  const taints = node.spec?.taints ?? [];
  if (taints.some(({ key }) => key === outOfService)) {
    const cause = "it responds, but is declared out of service";
    const next = `kubectl taint node ${nameOf(node)} ${outOfService}-`;
    return [{ kind: "node", state: "degraded", cause, next }];
  }
  const describe = `kubectl describe node ${nameOf(node)}`;
  if (!isReady(node)) {
    const age = context.cluster.secondsSince(createdAt(node));
    const state = age < joiningSeconds ? "starting" : "down";
    const detail = ready?.message;
    return [
      { kind: "node", state, cause: "it responds, but is not ready", detail, next: describe },
    ];
  }
  const pressed = Object.entries(pressures)
    .filter(([type]) => hasCondition(node, type))
    .map(([type, resource]): Problem => ({
      kind: "room",
      state: "degraded",
      cause: `it is short of ${resource}, and evicts pods`,
      next: type === "DiskPressure" ? roomOnNode(context, nameOf(node)) : describe,
    }));
  const short = [...pressed, lostGpuProblem(context, nameOf(node)) ?? []].flat();
  if (!isCordoned(node)) return short;
  const cause = "it is cordoned, and takes no new pods";
  const next = `after the maintenance: kubectl uncordon ${nameOf(node)}`;
  const taint = taints.find(({ key }) => key === "node.kubernetes.io/unschedulable");
  const wait: Problem = { kind: "node", state: "pending", cause, next };
  return [...short, limited(context.cluster, wait, taint?.timeAdded, "degraded", daySeconds)];
}

function nodeStatus(
  context: StatusContext,
  { name, role, site }: Readonly<Record<"name" | "role" | "site", string>>,
  node: Node | undefined,
): NodeStatus {
  const { osImage, kubeletVersion } = node?.status?.nodeInfo ?? {};
  const talos = /^Talos \((v\d.*)\)/.exec(osImage ?? "")?.[1];
  const versions = [talos && `Talos ${talos}`, kubeletVersion && `Kubernetes ${kubeletVersion}`];
  const problems = problemsOf(context, node, site);
  return {
    name,
    role,
    site,
    address: nodeAddressOf(node, "ExternalIP") || nodeAddressOf(node),
    version: versions.filter(Boolean).join(", "),
    state: worstOf(problems.map(({ state }) => state)),
    problems,
  };
}

/** The nodes of the stack file, then those that only the cluster has. */
export function judgeNodes(context: StatusContext): readonly NodeStatus[] {
  const { nodes } = context.cluster.lists;
  const stated: readonly NodeSettings[] = allNodes(context.settings);
  const cause = "it is not in the stack file, and not ready";
  const next = "remove it: docs/runbooks/nodes.md#remove-a-node";
  const others = nodes
    .filter((node) => !stated.some(({ name }) => name === nameOf(node)))
    .map((node): NodeStatus => {
      const site = labelOf(node, siteLabelKey);
      const status = nodeStatus(context, { name: nameOf(node), role: "", site }, node);
      if (isReady(node)) return status;
      const since = conditionOf(node, "Ready")?.lastTransitionTime ?? createdAt(node);
      const wait: Problem = { kind: "node", state: "pending", cause, next };
      const problem = limited(context.cluster, wait, since, "down", daySeconds);
      return { ...status, state: problem.state, problems: [problem] };
    });
  return [
    ...stated.map((node) => nodeStatus(context, node, findNamed(nodes, node.name))),
    ...others,
  ];
}
