import { messageOf } from "../../../../base/messageOf";
import { seconds } from "../../grounds/daemons/command";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import { becomesHealthy, sqlOf } from "../../grounds/realNode/postgres/deployment";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import type { Drill } from "../../harness/drill";
import {
  deployUnlessPresent,
  homeNode,
  primaryNode,
  stallStandby,
  startOnVps,
  withRole,
} from "./instances";
import { nothingIsLost, whileWriting, writesContinue } from "./writer";

const drain = ({ stage }: Context, node: string, ...more: readonly string[]): Promise<string> =>
  stage.kubectl(
    "drain",
    node,
    "--ignore-daemonsets",
    "--delete-emptydir-data",
    "--timeout=300s",
    ...more,
  );

const uncordonAll = ({ stage }: Context): Promise<string> =>
  stage.kubectl("uncordon", ...stage.nodes.map(({ name }) => name));

async function standbys(context: Context) {
  const all = await withRole(context, "replica");
  return {
    atHome: all.find(({ node }) => node === homeNode)?.pod ?? "",
    otherVps: all.find(({ node }) => node !== homeNode)?.node ?? "",
  };
}

/** The operator would promote the standby at home, because only its node has no cordon. */
async function standbyBehind(context: Context): Promise<void> {
  const { atHome, otherVps } = await standbys(context);
  const node = await primaryNode(context);
  await context.stage.kubectl("cordon", otherVps);
  const resume = await stallStandby(context, atHome);
  // The primary ends the connection after five seconds. Later commits are in no buffer.
  await seconds(8);
  await writesContinue(context);
  const resumes = async (): Promise<void> => {
    await context.eventually("the primary stops", "", () => primaryNode(context), 300);
    await seconds(15);
    await resume();
  };
  await Promise.all([drain(context, node), resumes()]);
  // After a loss, no standby would confirm further writes.
  await context.eventually("a primary answers", "1", () => sqlOf(context, "wiki")("SELECT 1"), 300);
  await nothingIsLost(context);
  await writesContinue(context);
  context.check("the new primary", await primaryNode(context), otherVps);
  await uncordonAll(context);
}

async function healthy(context: Context): Promise<void> {
  const node = await primaryNode(context);
  await context.stage.kubectl("cordon", node);
  await seconds(10);
  context.check("the primary after a cordon", await primaryNode(context), node);
  await becomesHealthy(context, "postgres", 3);
  await drain(context, node);
  await writesContinue(context);
  const next = await primaryNode(context);
  context.check("the primary has left", [node, ""].includes(next), false);
  const second = await drain(context, next, "--dry-run=server", "--timeout=3s").catch(messageOf);
  context.check("a second drain waits", second.includes("disruption budget"), true);
  await uncordonAll(context);
}

/** As each dedicated instance and each database of a tenant. The client on the same node stays. */
async function singleInstance(context: Context): Promise<void> {
  await drain(context, homeNode, "--pod-selector=cnpg.io/cluster=photos-db");
  const answer = await sqlOf(context, "photos")("SELECT 1");
  context.check("the instance has stopped", answer.includes("connection to server"), true);
  await uncordonAll(context);
}

export const plainDrain: Drill<RealNodeStage> = {
  name: "drain",
  description: "'kubectl drain' ends, and loses no acknowledged write",
  run: async (context) => {
    await context.step("deployment", () => deployUnlessPresent(context));
    for (const [name, step] of Object.entries({
      "the only standby without a cordon is behind": standbyBehind,
      "all instances are healthy": healthy,
    })) {
      await context.step(name, async () => {
        await startOnVps(context);
        await whileWriting(context, () => step(context));
      });
    }
    await context.step("a single instance", async () => {
      await becomesHealthy(context, "photos-db", 1);
      await whileWriting(context, () => singleInstance(context), "photos");
    });
  },
};
