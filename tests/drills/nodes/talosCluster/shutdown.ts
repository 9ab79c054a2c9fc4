import { containerStatuses } from "../../../../components/shared/kubernetes/imagePulls";
import { type JsonObject, numberAt, textAt, valueAt } from "../../../../base/json";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { type Context, eventually, expectWholeCluster } from "./checks";
import { vmName } from "./cluster";
import { keep, observe } from "./recording";

const namespace = "shutdown";

/** A workload of one pod on the first control plane. On SIGTERM, its container ends with `exitCode`. */
function workload(kind: string, name: string, exitCode: number, isCritical: boolean): ApiObject {
  const labels = { app: name };
  const container = {
    name,
    image: "docker.io/library/shell:1",
    command: ["sh", "-c", `trap 'exit ${exitCode}' TERM; sleep infinity & wait`],
    // Like Vault while it is sealed.
    ...(isCritical && { readinessProbe: { tcpSocket: { port: 8200 } } }),
  };
  const spec = {
    nodeSelector: { "kubernetes.io/hostname": vmName(0) },
    automountServiceAccountToken: false,
    ...(isCritical && { priorityClassName: "system-cluster-critical" }),
    containers: [container],
  };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name, namespace },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

/** The kubelet stops critical pods last, together with the API server. */
const workloads = [
  workload("Deployment", "exits-0", 0, false),
  workload("Deployment", "exits-143", 143, false),
  workload("StatefulSet", "critical-exits-0", 0, true),
  workload("StatefulSet", "critical-exits-143", 143, true),
];

const startedAt = (status: JsonObject): number =>
  Date.parse(textAt(status, "state", "running", "startedAt"));

/** Waits for a container of each workload that has started after a time, in milliseconds. */
function expectStarted(context: Context, time: number): Promise<void> {
  const names = workloads.map(({ metadata }) => metadata.name).toSorted();
  return eventually(context, "started containers", names, async () => {
    const { pods } = await observe(context.stage, namespace);
    const started = pods.flatMap(containerStatuses).filter((one) => startedAt(one) > time);
    return started.map((status) => textAt(status, "name")).toSorted();
  });
}

/** All nodes stop and start together, as with a reboot of their Proxmox host. */
export async function shutdown(context: Context): Promise<void> {
  const { stage: cluster } = context;
  await context.step("start pods", async () => {
    await cluster.kubectl("create", "namespace", namespace);
    for (const object of workloads) await cluster.client.apply(object, { manager: "drill" });
    await expectStarted(context, 0);
  });
  await context.step("shut down all nodes", async () => {
    for (const node of cluster.nodes) node.shutDown();
    for (const node of cluster.nodes) {
      await eventually(context, `${node.name} has ended`, true, () => !node.isRunning);
      const [, sequence = ""] = node.console().split("shutdown sequence:");
      const phases = sequence.match(/(?<=phase )\w+(?= \S+ done)/g);
      context.check("completed phases", phases, [
        "storeShutdown",
        "cleanup",
        "dbus",
        "stopEverything",
      ]);
    }
  });
  const time = Date.now();
  await context.step("start all nodes", async () => {
    for (const node of cluster.nodes) await node.start();
    await expectWholeCluster(context);
    await expectStarted(context, time);
    const recording = await observe(cluster, namespace);
    keep("cleanRestart", recording);
    // After a power failure, it would be 255.
    const codes = recording.pods.flatMap(containerStatuses).flatMap((status) => {
      const end =
        valueAt(status, "state", "terminated") ?? valueAt(status, "lastState", "terminated");
      return end === undefined ? [] : numberAt(end, "exitCode");
    });
    context.check("exit codes of the containers", [...new Set(codes)].toSorted(), [0, 143]);
  });
}
