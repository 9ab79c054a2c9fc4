import { isReady } from "../../../components/shared/kubernetes/readiness";
import { FixableError } from "../../../base/fixableError";
import type { Lease } from "../../../base/kubernetes/kinds/builtIn";
import type { DeployedNode } from "../../stack/cluster/fromState";
import { findNamed } from "../../stack/cluster/objects";
import type { NodeContext } from "./context";
import { waitForNodes } from "./health";

/** When the kubelet last renewed its lease; empty if it has none. */
export async function heartbeatOf({ cluster }: NodeContext, nodeName: string): Promise<string> {
  const path = `/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${nodeName}`;
  const lease: Lease | undefined = await cluster.find(path);
  return lease?.spec?.renewTime ?? "";
}

/** Whether the Talos API of this cluster responds at the node's address. */
export async function runsTalos(
  { clients }: Pick<NodeContext, "clients">,
  { address }: DeployedNode,
): Promise<boolean> {
  const { kind } = await clients.listEtcdMembers(address, clients.talos);
  return kind === "members" || kind === "etcd unavailable";
}

/**
 * Whether Talos and the kubelet of a node respond.
 *
 * @throws Error if the node runs, but this machine does not reach it. It could not configure the new one.
 */
export async function isResponding(context: NodeContext, node: DeployedNode): Promise<boolean> {
  const isNodeReady = async (): Promise<boolean> =>
    isReady(findNamed(await context.cluster.list("/api/v1/nodes"), node.name));
  if (await runsTalos(context, node)) return isNodeReady();
  // Kubernetes reports a dead node as ready for up to a minute.
  const before = await heartbeatOf(context, node.name);
  await waitForNodes(context, `the status of ${node.name}`, async () =>
    (await isNodeReady()) && (await heartbeatOf(context, node.name)) === before
      ? ["ready, but no heartbeat"]
      : [],
  );
  if (!(await isNodeReady())) return false;
  throw new FixableError(
    `${node.name} is running, but its Talos API at ${node.address} does not respond`,
    `check the connection from this machine. If the node is at fault, run: ${context.command} --lost`,
  );
}
