import { uncordon } from "../../../../cli/deploy/nodes/cordons";
import { drain } from "../../../../cli/deploy/nodes/drain";
import { type JsonObject, numberAt, objectsAt, textAt } from "../../../../base/json";
import { seconds } from "../../grounds/daemons/command";
import type { Drill } from "../../harness/drill";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { cloudNativePg } from "../../../../platform/features/postgres/chart";
import { namespace } from "../../../../platform/features/postgres/databases";
import { becomesHealthy } from "../../grounds/realNode/postgres/deployment";
import { primaryNode, stackOf, stallStandby, withRole } from "./instances";
import { nothingIsLost, startWriter, stopWriter, writesContinue } from "./writer";

/** The target of the switchover is behind when the drain begins: the other standby has confirmed the last commits. */
async function drainPrimary(context: Context): Promise<void> {
  const node = await primaryNode(context);
  const target = (await withRole(context, "replica")).find((one) => one.node.startsWith("vps"));
  const resume = await stallStandby(context, target?.pod ?? "");
  await writesContinue(context);
  const stack = stackOf(context);
  const resumes = async (): Promise<void> => {
    await seconds(15);
    context.check("primary while the standby is behind", await primaryNode(context), node);
    await resume();
  };
  await Promise.all([drain(stack, node), resumes()]);
  context.check("primary after the drain", await primaryNode(context), target?.node);
  await writesContinue(context);
  await nothingIsLost(context);
  await uncordon(stack, node);
  await becomesHealthy(context, "postgres", 3);
}

async function killPrimary(context: Context): Promise<void> {
  const name = await primaryNode(context);
  const node = context.stage.nodes.find((one) => one.name === name);
  await node?.kill();
  await writesContinue(context);
  context.check("the primary is elsewhere", (await primaryNode(context)) === name, false);
  await nothingIsLost(context);
  await node?.start();
  await context.stage.kubectl("wait", `node/${name}`, "--for=condition=Ready", "--timeout=300s");
  await becomesHealthy(context, "postgres", 3);
  await nothingIsLost(context);
}

/** As the manual advises before a reboot without a drain. */
async function deletePrimary(context: Context): Promise<void> {
  const [{ pod, node } = { pod: "", node: "" }] = await withRole(context, "primary");
  await context.stage.kubectl("delete", "-n", namespace, `pod/${pod}`);
  await writesContinue(context);
  await becomesHealthy(context, "postgres", 3);
  context.check("the primary is elsewhere", (await primaryNode(context)) === node, false);
  await nothingIsLost(context);
}

/** As `hybrid replace-node` and the manual do. */
async function deleteStandby(context: Context): Promise<void> {
  const [{ pod } = { pod: "" }] = await withRole(context, "replica");
  await context.stage.kubectl("delete", "-n", namespace, `pvc/${pod}`, `pod/${pod}`);
  await writesContinue(context);
  await context.eventually("standbys", 2, async () => (await withRole(context, "replica")).length);
  await becomesHealthy(context, "postgres", 3);
}

/** The working set of the pods of PostgreSQL and its operators on each VPS. */
async function measureMemory(context: Context): Promise<void> {
  for (const node of ["vps-0", "vps-1"]) {
    const text = await context.stage.kubectl(
      "get",
      "--raw",
      `/api/v1/nodes/${node}/proxy/stats/summary`,
    );
    const sizes = objectsAt(JSON.parse(text) as JsonObject, "pods")
      .filter((pod) =>
        [namespace, cloudNativePg.namespace].includes(textAt(pod, "podRef", "namespace")),
      )
      .map(
        (pod) =>
          `${textAt(pod, "podRef", "name")} ${(numberAt(pod, "memory", "workingSetBytes") / 2 ** 20).toFixed(0)}`,
      );
    context.measure(`MiB on ${node}`, sizes.join(", "));
  }
}

export const failures: Drill<RealNodeStage> = {
  name: "failures",
  description: "no acknowledged write is lost when the primary's node is drained or fails",
  run: async (context) => {
    await startWriter(context);
    await measureMemory(context);
    await context.step("drain", () => drainPrimary(context));
    await context.step("power failure", () => killPrimary(context));
    await context.step("the pod of the primary is deleted", () => deletePrimary(context));
    await context.step("a standby loses its volume", () => deleteStandby(context));
    await stopWriter(context);
  },
};
