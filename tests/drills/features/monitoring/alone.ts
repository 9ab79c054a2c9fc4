import { type JsonObject, numberAt, objectsAt, textAt } from "../../../../base/json";
import { sum } from "../../../../base/sum";
import { onSite } from "../../../../config/names/siteLabel";
import type { Drill, DrillContext } from "../../harness/drill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { objectName } from "../../../../platform/features/monitoring/operator";
import { prometheusName } from "../../../../platform/features/monitoring/prometheus";
import { namespace } from "../../../../platform/features/monitoring/schema";
import { sendTestAlerts } from "../../../../platform/features/monitoring/testAlert";
import { aloneObjects, appImage } from "./cluster";
import { contextOfKubeconfig } from "../../harness/commandContext";
import { query } from "../../grounds/realNode/monitoring/operator";
import type { Receivers } from "./receivers";
import { checkServer, defaultRetention } from "./server";

type Context = DrillContext<RealNodeStage>;

/** Waits for a sample. @returns a function that tells whether Prometheus still has it */
export async function earlierSamples(context: Context): Promise<() => Promise<boolean>> {
  const has = async (time = ""): Promise<boolean> =>
    (await query(context, prometheusName, `up{job="link"} ${time}`, "job")).length > 0;
  await context.eventually("a sample", true, has);
  const time = `@ ${Date.now() / 1_000}`;
  return () => has(time);
}

const pod = (script: string) => ({
  nodeSelector: onSite("vps"),
  terminationGracePeriodSeconds: 1,
  containers: [{ name: "main", image: appImage, command: ["sh", "-c", script] }],
});

const labels = { app: "till" };

const deployment = (script: string): JsonObject => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "till", namespace: "shop" },
  spec: {
    strategy: { type: "Recreate" },
    minReadySeconds: 5,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: pod(script) },
  },
});

const backup = (script: string, schedule: string): JsonObject => ({
  apiVersion: "batch/v1",
  kind: "CronJob",
  metadata: { name: "backup", namespace: "shop" },
  spec: {
    schedule,
    jobTemplate: {
      spec: { backoffLimit: 0, template: { spec: { ...pod(script), restartPolicy: "Never" } } },
    },
  },
});

async function measureMemory(context: Context): Promise<void> {
  const path = "/api/v1/nodes/home-1/proxy/stats/summary";
  const summary = JSON.parse(await context.stage.kubectl("get", "--raw", path)) as JsonObject;
  const containers = objectsAt(summary, "pods")
    .filter((one) => textAt(one, "podRef", "namespace") === namespace)
    .flatMap((one) => objectsAt(one, "containers"))
    .map(
      (one) => [textAt(one, "name"), numberAt(one, "memory", "workingSetBytes") / 2 ** 20] as const,
    );
  const total = sum(containers.map(([, mib]) => mib));
  context.measure(
    "working set",
    containers.map(([name, mib]) => `${name} ${mib.toFixed(0)} MiB`).join(", "),
  );
  context.check(
    "the six containers of the node use less than 300 MiB",
    [containers.length, total > 0 && total < 300],
    [6, true],
  );
}

export const alone = (outside: Receivers): Drill<RealNodeStage> => ({
  name: "alerts-alone",
  description:
    "without the operator, a stopped pod and a failed backup reach a receiver, and clear",
  run: async (context) => {
    const { stage } = context;
    const kubectl = (...args: readonly string[]) => stage.kubectl("-n", "shop", ...args);
    const reported = (status: string): readonly string[] =>
      [
        ...new Set(outside.alerts(status).map((one) => textAt(one, "annotations", "summary"))),
      ].sort();
    const summaries = [
      "The last backup of the volumes of shop has failed.",
      "shop/till has no ready pod.",
    ];
    await stage.apply([...(await aloneObjects()), deployment("sleep 9999")]);
    await context.eventually("the heartbeat arrives", true, () =>
      outside.has("/heartbeat", "Heartbeat"),
    );
    await context.step("the pod stops, and the backup fails", async () => {
      await stage.apply([deployment("exit 1"), backup("exit 1", "* * * * *")]);
      await context.eventually("a run of the backup", true, async () =>
        (await kubectl("get", "jobs", "-o=name")).includes("backup"),
      );
      await stage.apply([backup("exit 0", "0 0 29 2 *")]);
      await context.eventually("firing", summaries, () => reported("firing"), 300);
    });
    await context.step("both are repaired", async () => {
      await stage.apply([deployment("sleep 9999")]);
      await kubectl("create", "job", "by-hand", "--from=cronjob/backup");
      await context.eventually("resolved", summaries, () => reported("resolved"), 300);
    });
    await checkServer(context, prometheusName, defaultRetention);
    await measureMemory(context);
    const access = contextOfKubeconfig(stage.kubeconfigFile, { interruption: stage.signal });
    const results = await sendTestAlerts([prometheusName], access, { alertsOnly: true });
    context.check("the test alert", results, [{ sender: prometheusName }]);
    await kubectl("delete", "deployment/till", "cronjob/backup");
    outside.received.length = 0;
  },
});

export const backToAlone: Drill<RealNodeStage> = {
  name: "back-to-alerts",
  description: "the alerts alone take the volume back from the operator's Prometheus",
  run: async (context) => {
    const { stage } = context;
    const samples = await earlierSamples(context);
    await stage.apply(await aloneObjects());
    await stage.kubectl("-n", namespace, "delete", `prometheus/${objectName}`);
    await stage.kubectl(
      "-n",
      namespace,
      "rollout",
      "status",
      `deployment/${prometheusName}`,
      "--timeout=5m",
    );
    await context.eventually("the same samples in the new pod", true, samples);
  },
};
