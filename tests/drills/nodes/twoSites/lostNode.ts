import { vaultNamespace } from "../../../../components/vault/names";
import { textAt } from "../../../../base/json";
import { isReady } from "../../../../lab/kubernetes/apiObject";
import { requireEnd } from "../../harness/hybrid";
import { type Context, eventually, expectWholeCluster } from "../talosCluster/checks";
import { expectMesh, expectNamed } from "./checks";
import { boot, bootNewMachines, renewIdentity } from "./machines";
import { powerOff } from "./network";

/** The id and the host name of each entry of the discovery service, as a server has it. */
async function entries({ stage }: Context): Promise<readonly string[]> {
  const table = await stage.talosctl(stage.nodes[0], "get", "affiliates");
  return [...table.matchAll(/Affiliate +(\S+) +\d+ +(\S+)/g)].map((match) =>
    match.slice(1).join(" "),
  );
}

/** The last node is a worker in the shape `hybrid`, and a control plane in `entry`. */
export async function lostNode(context: Context): Promise<void> {
  const { stage: cluster } = context;
  const { lastNode: node, owner } = cluster;
  const isOwn = (entry: string): boolean => entry.endsWith(` ${node.name}`);
  const others = (await entries(context)).filter((entry) => !isOwn(entry));
  const ownCount = async (): Promise<number> => (await entries(context)).filter(isOwn).length;
  await context.step(
    "the node boots with a new identity, and the old key keeps its address",
    async () => {
      await powerOff(node);
      renewIdentity(node);
      await boot(cluster, node);
      await eventually(context, "its entries", 2, ownCount);
    },
  );
  await expectNamed(context, [node], `lists a former machine at ${node.address}`);

  await powerOff(node);
  // The command refuses to delete a replica while another one recovers from the earlier outages.
  await eventually(context, "ready replicas of Vault on other nodes", 2, async () => {
    const pods = await cluster.client.list("v1", "Pod", { namespace: vaultNamespace });
    return pods.filter((pod) => isReady(pod) && textAt(pod, "spec", "nodeName") !== node.name)
      .length;
  });
  await context.step("hybrid replace-node", async () => {
    const replace = async (): Promise<void> => {
      const end = await owner.hybrid(["replace-node", node.name, "--yes", "--lost"]);
      requireEnd(context, end, 0);
      context.measure("its output", `\n${end.output}`);
    };
    const watch = async (): Promise<void> => {
      await bootNewMachines(cluster, [node]);
      await eventually(
        context,
        "the new machine has its config",
        true,
        () => node.machineConfig !== undefined,
      );
      const start = performance.now();
      await expectMesh(context);
      context.measure(
        "from its config to its tunnels",
        `${Math.round((performance.now() - start) / 1_000)} s`,
      );
    };
    await Promise.all([replace(), watch()]);
  });
  context.check("entries of the node", await ownCount(), 1);
  context.check(
    "entries of the other nodes",
    (await entries(context)).filter((one) => !isOwn(one)),
    others,
  );
  await expectWholeCluster(context);
}
