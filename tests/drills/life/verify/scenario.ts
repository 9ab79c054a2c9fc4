import { allowancePolicies } from "../../../../config/model/storage/allowanceAdmission";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import type { Drill } from "../../harness/drill";
import { enforceNetworkPolicies } from "../../grounds/realNode/networkPolicies";
import type { RealNode } from "../../grounds/realNode/node";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { type Context, leftovers } from "./owner";

export const storageClass = (name: string, provisioner = "replaced by the stage") => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name },
  provisioner,
  reclaimPolicy: "Retain",
  volumeBindingMode: "WaitForFirstConsumer",
});

const prepared = new WeakSet<RealNodeStage>();

/** A scenario on nodes with policies and the stack's classes. It must leave nothing behind. */
export const scenario = (
  name: string,
  description: string,
  run: (context: Context) => Promise<void>,
): Drill<RealNodeStage> => ({
  name,
  description,
  run: async (context) => {
    const { stage } = context;
    if (!prepared.has(stage)) {
      prepared.add(stage);
      await stage.apply(
        ["hcloud-volumes", "proxmox", "local-path"].map((one) => storageClass(one)),
      );
      // No namespace has an allowance.
      await stage.apply(
        allowancePolicies({ classes: ["hcloud-volumes"], keys: [] }) as readonly ApiObject[],
      );
      await enforceNetworkPolicies(stage);
    }
    await run(context);
    await context.eventually("left in the cluster", [], () => leftovers(context));
  },
});

export const nodeOf = ({ stage }: Context, name: string): RealNode =>
  stage.nodes.find((node) => node.name === name) ?? stage.nodes[0];

/** Drops packets on a node during `work`, before their addresses are translated. @param matches by hook of nftables */
export async function dropping(
  node: RealNode,
  matches: Readonly<Record<string, string>>,
  work: () => Promise<unknown>,
): Promise<void> {
  const chains = Object.entries(matches).map(
    ([hook, match]) => `chain ${hook} { type filter hook ${hook} priority raw; ${match} drop; };`,
  );
  await node.run("nft", `table ip fault { ${chains.join(" ")} }`);
  await work();
  await node.run("nft", "delete table ip fault");
}
