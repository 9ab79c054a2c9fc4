import { randomBytes } from "node:crypto";
import { statSync } from "node:fs";
import path from "node:path";
import type { Report } from "../../../../cli/health/status/report";
import { Connection } from "../../../../components/shared/kubernetes/connection";
import { messageOf } from "../../../../base/messageOf";
import { freePorts } from "../../../../lab/controlPlane/ports";
import type { ControlPlaneProcess } from "../../../../lab/controlPlane/process";
import { nodesDirectory } from "../../grounds/realNode/node";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import type { Drill } from "../../harness/drill";
import { becomes, record, typed } from "./look";

/* etcdctl stands for `talosctl etcd`, which makes the same calls, and a restart of etcd for the reboot of its node. */

const quotaBytes = 32 * 2 ** 20;
const works = { kubernetes: [] };

/** @returns the error that has ended the writes */
async function fill({ stage }: Context): Promise<string> {
  for (let index = 0; ; index += 1) {
    const data = { text: randomBytes(450_000).toString("hex") };
    const body = { metadata: { name: `filler-${index}` }, data };
    const error = await stage.controlPlane.client
      .request("POST", "/api/v1/namespaces/default/configmaps", body)
      .then(() => "", messageOf);
    if (error !== "") return error;
  }
}

async function fullQuota(context: Context): Promise<void> {
  const { controlPlane } = context.stage;
  await controlPlane.restartEtcd({ "quota-backend-bytes": quotaBytes });
  await becomes(context, "before", works);
  context.check("the refusal", (await fill(context)).includes("database space exceeded"), true);
  const down = "down: etcd refuses every write, probably because it is full";
  await becomes(context, "the status", { kubernetes: [down] }, "etcdFull");
  const { code, stdout } = await typed(context, "status", "--json");
  const { nodes, notes } = JSON.parse(stdout) as Report;
  const states = new Set(nodes.map(({ state }) => state));
  context.check("the whole command", [code, [...states], notes], [1, ["unknown"], []]);

  context.check(
    "the alarm",
    (await controlPlane.etcdctl("alarm", "list")).includes("NOSPACE"),
    true,
  );
  const snapshot = path.join(nodesDirectory, "full.snapshot");
  await controlPlane.etcdctl("snapshot", "save", snapshot);
  context.check("the snapshot has the data", statSync(snapshot).size > quotaBytes / 2, true);
  await controlPlane.etcdctl("defrag");
  await controlPlane.restartEtcd({ "quota-backend-bytes": 4 * quotaBytes });
  await controlPlane.etcdctl("alarm", "disarm");
  await becomes(context, "after the runbook", works);
}

/** Adds a voting member, which is not started yet. @param peers the members before it, as `<name>=<URL>` */
async function addMember({ stage }: Context, peers: string[]): Promise<ControlPlaneProcess> {
  const [client, peer] = (await freePorts(2)).map((port) => `https://127.0.0.1:${port}`);
  const name = `member-${peers.length}`;
  await stage.controlPlane.etcdctl("member", "add", name, `--peer-urls=${peer}`);
  peers.push(`${name}=${peer}`);
  return stage.controlPlane.otherEtcd(name, {
    name,
    "data-dir": path.join(nodesDirectory, name),
    "listen-client-urls": `${client}`,
    "advertise-client-urls": `${client}`,
    "listen-peer-urls": `${peer}`,
    "initial-advertise-peer-urls": `${peer}`,
    "initial-cluster": peers.join(),
    "initial-cluster-state": "existing",
  });
}

async function lostMembers(context: Context): Promise<void> {
  const { stage } = context;
  const peers = [`lab=https://127.0.0.1:${stage.controlPlane.ports.etcdPeer}`];
  const members: ControlPlaneProcess[] = [];
  for (const count of [2, 3]) {
    // etcd takes a member only after the others have been connected for a while.
    await context.eventually(
      `member ${count} is added`,
      true,
      async () => members.push(await addMember(context, peers)) > 0,
    );
    members.at(-1)?.ensureRunning();
    await context.eventually(
      `members that have started`,
      count,
      async () => (await stage.controlPlane.etcdctl("member", "list")).match(/, started,/g)?.length,
    );
  }
  const [second, third] = members;
  // The third node is a worker.
  const node = stage.nodes[1];
  if (!second || !third || !node) throw new Error("expected three nodes and members");

  await Promise.all([third.stop(), node.kill()]);
  const degraded = `degraded: etcd has lost its member on ${node.name}`;
  await becomes(context, "with two of three", { kubernetes: [degraded] }, "etcdMemberLost");

  await second.stop();
  const connection = Connection.fromKubeconfigFiles(stage.kubeconfigFile);
  const readiness = () => connection.askText({ method: "GET", path: "/readyz" }).catch(messageOf);
  await context.eventually(
    "the API server notices",
    true,
    async () => (await readiness()) !== "ok",
  );
  record("etcdNoQuorum", { readyz: await readiness() });
  connection.close();
  const { code, output } = await typed(context, "status");
  context.measure("the screen", output);
  context.check("with one of three", [code, output.includes("etcd.md#no-quorum")], [1, true]);

  second.ensureRunning();
  await becomes(context, "after one has returned", { kubernetes: [degraded] });
  third.ensureRunning();
  await node.start();
  await becomes(context, "after both have returned", works);
}

export const etcd: Drill<RealNodeStage> = {
  name: "store",
  description:
    "a full quota, a lost member and a lost quorum get their names, and their runbooks end them",
  run: async (context) => {
    await context.step("etcd is full", () => fullQuota(context));
    await context.step("members are lost", () => lostMembers(context));
  },
};
