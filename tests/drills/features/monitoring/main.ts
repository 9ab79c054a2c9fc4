import { textAt } from "../../../../base/json";
import { contextOfKubeconfig } from "../../harness/commandContext";
import { runDrills } from "../../grounds/daemons/run";
import type { Drill, DrillContext } from "../../harness/drill";
import { isReady } from "../../../../lab/kubernetes/apiObject";
import { runOnRealNode } from "../../grounds/realNode/run";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import {
  kubernetesTargets,
  nodeExporterTarget,
  probeMetrics,
} from "../../../../platform/features/monitoring/collection/targets";
import { operatorTarget } from "../../../../platform/features/monitoring/operator";
import {
  ownTargets,
  prometheusName,
  watcherName,
} from "../../../../platform/features/monitoring/prometheus";
import { namespace, nodePort } from "../../../../platform/features/monitoring/schema";
import { sendTestAlerts } from "../../../../platform/features/monitoring/testAlert";
import { alone, backToAlone } from "./alone";
import {
  appObjects,
  controlPlanePod,
  header,
  monitoringObjects,
  options,
  telemetryObjects,
} from "./cluster";
import { monitors, takeover } from "./monitors";
import { prometheusPrograms, query } from "../../grounds/realNode/monitoring/operator";
import { checkServer, expressions, defaultRetention } from "./server";
import { Receivers } from "./receivers";

/* `node start.js tests/drills/features/monitoring/main.ts [--only <part of a name>] [--logs <directory>]` */

type Context = DrillContext<RealNodeStage>;

const outside = new Receivers();
const ntfyPath = "/ntfy";

const readyPods = async ({ stage }: Context, inNamespace: string): Promise<readonly string[]> =>
  (await stage.pods(inNamespace))
    .filter(isReady)
    .map((pod) => [
      textAt(pod, "metadata", "labels", "app.kubernetes.io/name"),
      textAt(pod, "spec", "nodeName"),
    ])
    .map((parts) => parts.join(" on "))
    .sort();

const onBoth = (name: string): readonly string[] => [`${name} on home-1`, `${name} on vps-0`];

/** The lab's scheduler and controller manager do not listen. Its volumes have no statistics, and its etcd no peer. */
const unserved = /^(workqueue|leader_election|scheduler|kubelet_volume_stats|etcd_network_peer)_/;

const scrapes: Drill<RealNodeStage> = {
  name: "scrapes",
  description: "Prometheus finds nodes, control plane and application, with its own rights",
  run: async (context) => {
    const { stage } = context;
    await stage.apply(await monitoringObjects());
    const pods = [
      "kube-state-metrics on home-1",
      ...onBoth("node-exporter"),
      "operator on home-1",
      "prometheus on home-1",
      "watcher on vps-0",
    ];
    await context.eventually("ready pods", pods, () => readyPods(context, namespace));
    const ofNodes = ["containers", "kubelet", "link", "node"].flatMap((job) => [
      `${job} home-1`,
      `${job} vps-0`,
    ]);
    const others = ["alertmanager home-1", "apiserver vps-0", "app/shop vps-0", "etcd vps-0"];
    const targets = [
      ...ofNodes,
      ...others,
      "hostname ",
      "kube-state-metrics ",
      "prometheus home-1",
      "prometheus-operator home-1",
    ].sort();
    await context.eventually("targets that are up", targets, () =>
      query(context, prometheusName, "up == 1", "job", "node"),
    );
    const names = [
      nodeExporterTarget(nodePort),
      ...kubernetesTargets,
      ...ownTargets,
      operatorTarget,
    ]
      .flatMap(({ metrics }) => metrics)
      .concat(probeMetrics, "shop_orders_total")
      .filter((name) => !unserved.test(name));
    const all = 'count by (__name__) ({job!=""})';
    await context.eventually(
      "listed metrics that no scrape has",
      [],
      async () => {
        const found = await query(context, prometheusName, all, "__name__");
        return names.filter((name) => !found.includes(name));
      },
      60,
    );
    const ask = (expr: string, ...labels: string[]) =>
      query(context, prometheusName, expr, ...labels);
    context.check("other metrics of etcd", await ask("etcd_server_version", "job"), []);
    context.check("labels of the nodes", await ask('up{job="node"}', "site", "role"), [
      "home worker",
      "vps controlplane",
    ]);
    context.check("probes that succeed", await ask("probe_success == 1", "instance"), [
      "home-1",
      "shop.example.org",
      "vps-0",
    ]);
    const account = `--as=system:serviceaccount:${namespace}:${prometheusName}`;
    const secrets = await stage.kubectl("get", "secrets", "-A", account).catch(String);
    context.check("it may not read Secrets", secrets.includes("Forbidden"), true);
    await context.eventually("the heartbeat arrives", true, () =>
      outside.has("/heartbeat", '"alertname":"Heartbeat"'),
    );
    await checkServer(context, prometheusName, defaultRetention);
    await checkServer(context, watcherName, "6h");
  },
};

const test: Drill<RealNodeStage> = {
  name: "test-alert",
  description: "the command's alert arrives by each way, and the command reports a refusal",
  run: async (context) => {
    const { kubeconfigFile, signal: interruption } = context.stage;
    const access = contextOfKubeconfig(kubeconfigFile, { interruption });
    const senders = [prometheusName, watcherName];
    const results = await sendTestAlerts(senders, access);
    context.check(
      "results",
      results,
      senders.map((sender) => ({ sender })),
    );
    for (const path of ["mail", ntfyPath, "/webhook"]) {
      const arrived = senders.filter((one) => outside.has(path, `The alerts of ${one} arrive.`));
      context.check(`senders at ${path}`, arrived, senders);
    }
    context.check("the heartbeat goes to no person", outside.has("/webhook", "Heartbeat"), false);
    outside.refused.add("/webhook");
    const [refused] = await sendTestAlerts([prometheusName], access);
    outside.refused.clear();
    context.measure("message", refused?.failure ?? "none");
    context.check("a refusal names its status", refused?.failure?.includes("401"), true);
  },
};

const span = {
  traceId: "5b8efff798038103d269b633813fc60c",
  spanId: "eee19b7ec3c1b174",
  name: "check-out-of-the-shop",
};

const telemetry: Drill<RealNodeStage> = {
  name: "telemetry",
  description: "the collectors deliver logs of pods and nodes, metrics and a trace",
  run: async (context) => {
    const { stage } = context;
    await stage.nodes[0].run("sh", "-c", "echo 'a line of Talos' >>/var/log/machined.log");
    await stage.apply(await telemetryObjects());
    const pods = [...onBoth("agent"), "collector on home-1", ...onBoth("node-exporter")];
    await context.eventually("ready pods", pods, () => readyPods(context, "telemetry"));
    const arrives = (what: string, signal: string, ...texts: readonly string[]) =>
      context.eventually(what, true, () => outside.has(`/v1/${signal}`, ...texts), 150);
    await arrives("a log line of a pod", "logs", "the shop is open", "k8s.pod.name", "vps-0");
    await arrives("a log line of the node", "logs", "a line of Talos", "talos/machined");
    // The move makes the agent read all lines at once.
    const longLines = `for n in $(seq 300); do printf 'long line %s. %70000s\\n' $n x; done >/var/log/long
      mv /var/log/long /var/log/long.log`;
    await stage.nodes[0].run("sh", "-c", longLines);
    for (const number of [50, 150, 300])
      await arrives(`line ${number} of 70 kB each`, "logs", `long line ${number}.`);
    const body = JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans: [span] }] }] });
    const post = `wget -qO- --header='Content-Type: application/json' --post-data "$0" "$OTEL_EXPORTER_OTLP_ENDPOINT/v1/traces"`;
    await stage.kubectl("exec", "-n", "shop", "shop", "--", "sh", "-c", post, body);
    await arrives("the trace of the application", "traces", span.name);
    for (const name of ["shop_orders_total", "apiserver_request_total", "node_load1"]) {
      await arrives(name, "metrics", name, "k8s_cluster_name");
    }
    const otlp = outside.received.filter(({ path }) => path.startsWith("/v1/"));
    context.check("headers", [...new Set(otlp.map((one) => one.authorization))], [header]);
  },
};

/** The alerts at the webhook, besides those that the drill causes. */
const alertsAt = (status: string): readonly string[] =>
  outside
    .alerts(status)
    .map((alert) => ["alertname", "site"].map((key) => textAt(alert, "labels", key)).join(" "))
    .filter((name) => !/^(Test|ShopIsBusy) /.test(name));

const loss: Drill<RealNodeStage> = {
  name: "site-down",
  description: "the node with Prometheus fails; the watcher reports it meanwhile, and its return",
  run: async (context) => {
    const [, home] = context.stage.nodes;
    await context.eventually(
      "the watcher sees",
      ["alertmanager", "node", "node", "prometheus"],
      () => query(context, watcherName, "up == 1", "job"),
    );
    context.check("alerts of a healthy cluster", alertsAt("firing"), []);
    await context.step("home is lost", async () => {
      await home?.kill();
      await context.eventually("firing", ["SiteDown home"], () => alertsAt("firing"), 400);
    });
    for (const path of ["mail", ntfyPath]) {
      await context.eventually(`the message at ${path}`, true, () =>
        outside.has(path, "No node of the site home answers.", "alerts.md#sitedown"),
      );
    }
    await context.step("home returns", async () => {
      await home?.start();
      await context.eventually("resolved", true, () =>
        alertsAt("resolved").includes("SiteDown home"),
      );
    });
  },
};

runOnRealNode(
  __filename,
  { ...options(), needs: { programs: ["otelcol", "kube-state-metrics", ...prometheusPrograms] } },
  async (stage) => {
    await outside.listen(stage.authority);
    await stage.apply([controlPlanePod(stage.kubeconfigFile), ...appObjects()]);
    return runDrills(stage, [
      alone(outside),
      takeover,
      scrapes,
      expressions,
      test,
      monitors(outside),
      telemetry,
      loss,
      backToAlone,
    ]);
  },
);
