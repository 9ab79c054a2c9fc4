import { clientCertificate } from "../../../../components/shared/certificates/clientCertificate";
import { authorityOf } from "../../../../components/shared/certificates/credentials";
import { validFor } from "../../../../components/shared/certificates/validity";
import { probeApiServer } from "../../../../components/talosNode/gate/apiServer";
import type { StatusClients } from "../../../../components/talosNode/gate/clusterStatus";
import { listEtcdMembers } from "../../../../components/talosNode/gate/etcdMembers";
import { machineStage } from "../../../../components/talosNode/gate/machineState";
import { seconds } from "../../grounds/daemons/command";
import { readyTimeoutSeconds } from "../../grounds/daemons/timeouts";
import type { DrillContext } from "../../harness/drill";
import { isReady } from "../../../../lab/kubernetes/apiObject";
import type { TalosCluster } from "./cluster";

export type Context = DrillContext<TalosCluster>;

export const eventually = (
  context: Context,
  what: string,
  expected: unknown,
  look: () => unknown,
): Promise<void> =>
  context.eventually(what, expected, () => seconds(1).then(look), readyTimeoutSeconds);

/** The clients of the gate, for the drill's own questions. */
export async function clientsOf({ authorities }: TalosCluster): Promise<StatusClients> {
  const validity = validFor(86_400);
  const [kubernetes, talos] = await Promise.all([
    clientCertificate(
      authorityOf("kubernetes", authorities),
      "O=system:masters,CN=drill",
      validity,
    ),
    clientCertificate(authorityOf("talos", authorities), "O=os:reader,CN=drill", validity),
  ]);
  return { kubernetes, talos, probeApiServer, listEtcdMembers };
}

/** Waits until there is one etcd with all control planes, and every node runs. */
export async function expectWholeCluster(context: Context): Promise<void> {
  const { nodes, controlPlanes, client } = context.stage;
  const { talos, kubernetes } = await clientsOf(context.stage);
  const members = controlPlanes.map(({ name, address }) => `${name} at ${address}`).toSorted();
  for (const { name, address } of controlPlanes) {
    await eventually(context, `voting members of etcd on ${name}`, members, async () => {
      const result = await listEtcdMembers(address, talos);
      if (result.kind !== "members") return result;
      return result.members.map((one) => `${one.name} at ${one.address}`).toSorted();
    });
    await eventually(context, `API server of ${name}`, "ready", async () =>
      probeApiServer(address, kubernetes).then(({ detail }) => detail),
    );
  }
  for (const { name, address } of nodes) {
    await eventually(context, `stage of ${name}`, "running", () => machineStage(address, talos));
  }
  const names = nodes.map(({ name }) => name).toSorted();
  await eventually(context, "ready nodes", names, async () =>
    (await client.list("v1", "Node")).filter(isReady).map(({ metadata }) => metadata.name),
  );
}
