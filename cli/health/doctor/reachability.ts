import { z } from "zod";
import { noteFailedConnection } from "../../../components/shared/kubernetes/failedConnections";
import { clusterFromState, type DeployedNode } from "../../stack/cluster/fromState";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { machineStage } from "../../../components/talosNode/gate/machineState";
import { messageOf } from "../../../base/messageOf";
import { isOwnMachine } from "../../../config/model/nodes/topology";
import { tcpError } from "../../base/tcp";
import { readTalosconfig } from "../../stack/cluster/talosconfig";
import { type Check, type CheckContext, type Finding, ok, problem, unknown } from "../checks/check";

const timeoutMilliseconds = 10_000;
const talosPort = 50000;

const nodesSchema = z.array(
  z.object({ name: z.string(), site: z.string(), role: z.string(), address: z.string() }),
);

interface Api {
  readonly port: number;
  readonly name: string;
}

/** The TCP APIs of a node. KubeSpan (51820/udp) does not respond to clients without a key. */
const apisOf = (role: string): readonly Api[] => [
  { port: talosPort, name: "Talos API" },
  ...(role === "controlplane" ? [{ port: 6443, name: "Kubernetes API" }] : []),
];

/** @returns the reason if the connection fails */
export async function connectionError(host: string, port: number): Promise<string | undefined> {
  const reason = await tcpError(host, port, timeoutMilliseconds);
  if (reason !== undefined) noteFailedConnection(host, port);
  return reason;
}

const fixOf = (site: string, isOwn: boolean): string =>
  site === "vps"
    ? "add your public address to hybrid:network.adminCidrs. If the VPS is down: docs/runbooks/nodes.md#a-node-or-a-site-is-lost"
    : `run this command in the home LAN. ${isOwn ? "Check the power, the cable and the screen of the machine" : "If the VM is stopped, start it in Proxmox VE"}`;

async function checkStage(subject: string, address: string, talosconfig: string): Promise<Finding> {
  const { client } = readTalosconfig(talosconfig);
  const fix = `talosctl -n ${address} services, then docs/operate/operations.md#a-node-reboots-every-70-minutes`;
  try {
    const stage = await machineStage(address, client);
    return stage === "running"
      ? ok(subject, "Talos has started all services")
      : problem(subject, `expected the Talos stage running, got ${stage}`, fix);
  } catch (error) {
    return unknown(subject, messageOf(error), `talosctl -n ${address} get machinestatus`);
  }
}

/** The stack output `nodes` has no added workers. */
async function deployedWorkers({
  stack,
  settings,
  state,
}: CheckContext): Promise<readonly DeployedNode[]> {
  const { addedWorkers = [] } = settings;
  if (addedWorkers.length === 0) return [];
  const { nodes } = clusterFromState(stack, allNodes(settings), await state.decrypted());
  return nodes.filter(({ name }) => addedWorkers.some((worker) => worker.name === name));
}

async function run(context: CheckContext): Promise<readonly Finding[]> {
  const { nodes: listed, talosconfig } = await context.state.outputs();
  const nodes = nodesSchema.safeParse(listed);
  if (!nodes.success) return [ok("nodes", "not deployed yet")];
  return Promise.all(
    [...nodes.data, ...(await deployedWorkers(context))].flatMap(({ name, address, role, site }) =>
      apisOf(role).map(async (api) => {
        const subject = `${name} ${address}:${api.port}`;
        const error = await connectionError(address, api.port);
        if (error !== undefined) {
          const fix = fixOf(
            site,
            isOwnMachine(allNodes(context.settings).find((node) => node.name === name)),
          );
          return { ...problem(subject, `${api.name}: ${error}`, fix), node: name };
        }
        return api.port === talosPort && typeof talosconfig === "string"
          ? { ...(await checkStage(subject, address, talosconfig)), node: name }
          : ok(subject, `${api.name} accepts connections`);
      }),
    ),
  );
}

/** Checks that the Talos and Kubernetes APIs of all nodes accept connections, and that Talos has finished its boot. */
export const reachability: Check = { name: "nodes", run };
