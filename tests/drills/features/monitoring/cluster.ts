import { readFileSync } from "node:fs";
import { parse, stringify } from "yaml";
import { images as coreImages } from "../../../../catalog/images";
import { type JsonObject, objectAt, textAt } from "../../../../base/json";
import { onSite } from "../../../../config/names/siteLabel";
import { programOf } from "../../grounds/daemons/prerequisites";
import { drillAddress } from "../../grounds/realNode/network";
import type { RealNodeOptions } from "../../grounds/realNode/stage";
import { exampleInput } from "../../../support/examples";
import { authorizationKey } from "../../../../platform/features/telemetry/schema";
import { images } from "../../../../platform/features/monitoring/images";
import { urlSecrets } from "../../../../platform/features/monitoring/schema";
import {
  builtImage,
  debianImage,
  definitionObjects,
  prometheusImages,
} from "../../grounds/realNode/monitoring/operator";
import { type Program, renderProgram, settingsOf } from "../../grounds/program";
import { fullKey } from "../../../../config/file/configKeys";
import { nameOf } from "../../../../cli/stack/cluster/objects";
import { hostname, ports } from "./receivers";

const controlPlaneImage = "lab.hybrid.cluster/control-plane:1";
/** Also that of the tunnel probe. */
export const appImage = coreImages.busybox;

export const options = (): RealNodeOptions => ({
  images: [
    ...prometheusImages(),
    builtImage(images.stateMetrics, "kube-state-metrics"),
    debianImage(images.nodeExporter, "prometheus-node-exporter"),
    {
      name: images.collector,
      files: { "/otelcol": programOf("otelcol") },
      entrypoint: ["/otelcol"],
    },
    { name: controlPlaneImage, debian: ["socat"], files: { "/etcd": programOf("etcd") } },
  ],
  nodes: [
    { name: "vps-0", labels: { ...onSite("vps"), "node-role.kubernetes.io/control-plane": "" } },
    { name: "home-1", labels: onSite("home") },
  ],
  hostnames: [hostname],
});

const outside = `http://${drillAddress}:${ports.http}`;
export const header = "Bearer of-the-drill";
/** BusyBox serves it without a `Content-Type` that Prometheus knows. */
export const appPath = "/metrics?price=$1";

const alerts = { email: "ops@drill.test", ntfy: true, webhook: true, heartbeat: true };
const sections = {
  ...exampleInput("hybrid"),
  smtp: { host: drillAddress, port: ports.smtp, security: "none", from: "cluster@drill.test" },
  apps: [
    { name: "shop", image: "busybox:1.37.0", site: "home", port: 8080, hostname, metrics: appPath },
  ],
};

const completeSections = {
  ...sections,
  monitoring: { alerts },
  tenants: [{ name: "alice", memoryGiB: 1 }],
  telemetry: { endpoint: outside, authorization: true },
};

const aloneSections = {
  ...sections,
  monitoring: { alerts, alertsOnly: true },
  appBackups: { bucket: "backups", endpoint: "https://s3.example.org" },
};

const urls = Object.fromEntries(
  Object.entries(urlSecrets).map(([name, key]) => [fullKey(key), `${outside}/${name}\n`]),
);

export const completeProgram = (): Promise<Program> =>
  renderProgram(completeSections, { secrets: { ...urls, [fullKey(authorizationKey)]: header } });

export function featureOf(key: string) {
  const found = settingsOf(completeSections).features?.find((one) => one.key === key);
  if (found === undefined) throw new RangeError(`hybrid:${key}: is off`);
  return found;
}

/** The drill does not wait for minutes. */
const impatient = (rules: string): string =>
  rules.replaceAll(
    /(alert: (WorkloadDown|BackupFailed)\n[^]*?for: )\d+m/g,
    (_, start: string) => `${start}20s`,
  );

/** No package has these programs. */
const absent = /^(loki|grafana|.*-galera)$/;

/** The drill's collector lacks the receiver of events. */
function withoutEvents(text: string): string {
  const config = parse(text) as {
    receivers: Record<string, unknown>;
    service: { pipelines: { logs: { receivers: string[] } } };
  };
  delete config.receivers["k8s_events"];
  const { logs } = config.service.pipelines;
  logs.receivers = logs.receivers.filter((name) => name !== "k8s_events");
  return stringify(config);
}

function adapted(object: JsonObject): JsonObject {
  const [kind, name] = [object["kind"], nameOf(object)];
  if (kind === "ConfigMap" && name === "collector") {
    const text = withoutEvents(textAt(object, "data", "collector.yaml"));
    Object.assign(objectAt(object, "data"), { "collector.yaml": text });
  }
  const rules = textAt(object, "data", "rules.yaml");
  if (rules !== "") Object.assign(objectAt(object, "data"), { "rules.yaml": impatient(rules) });
  // The nodes of the drill have no resolver.
  const hostAliases = [{ ip: drillAddress, hostnames: [hostname] }];
  if (kind === "Deployment") {
    Object.assign(objectAt(object, "spec", "template", "spec"), { hostAliases });
  }
  if (kind === "Prometheus") Object.assign(objectAt(object, "spec"), { hostAliases });
  return object;
}

const runnable = (objects: readonly JsonObject[], ...others: readonly string[]): JsonObject[] =>
  objects.filter((one) => !absent.test(nameOf(one)) && !others.includes(nameOf(one))).map(adapted);

/** Without the collectors of `hybrid:monitoring`, which are those of `hybrid:telemetry` with Loki as their endpoint. */
const withoutCollectors = (program: Program): readonly JsonObject[] =>
  runnable(program.objectsOf("feature:monitoring"), "agent", "collector");

export const monitoringObjects = async (): Promise<readonly JsonObject[]> => [
  ...definitionObjects(),
  ...withoutCollectors(await completeProgram()),
];

/** With `alertsOnly`. */
export const aloneObjects = async (): Promise<readonly JsonObject[]> =>
  withoutCollectors(await renderProgram(aloneSections, { secrets: urls }));

export const telemetryObjects = async (): Promise<readonly JsonObject[]> =>
  runnable((await completeProgram()).objectsOf("feature:telemetry"), "kube-state-metrics");

/** An application that serves a metric and writes a log line, with the variables of `hybrid:telemetry`. */
export function appObjects(): readonly JsonObject[] {
  const env = featureOf("telemetry").appExtensions?.[0]?.extension.env ?? {};
  const script = `echo 'shop_orders_total 7' >/tmp/metrics; echo 'the shop is open'; httpd -f -p 8080 -h /tmp`;
  const container = {
    name: "shop",
    image: appImage,
    command: ["sh", "-c", script],
    env: Object.entries(env).map(([name, value]) => ({ name, value })),
  };
  return [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: "shop" } },
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "default", namespace: "shop" } },
    {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "shop", namespace: "shop", labels: { "app.kubernetes.io/name": "shop" } },
      spec: { nodeSelector: onSite("vps"), containers: [container] },
    },
  ];
}

/** The control plane runs beside the nodes. This pod gives a node its API server, and an etcd with the flags of the plan. */
export function controlPlanePod(kubeconfigFile: string): JsonObject {
  const port = /https:\/\/[\d.]+:(\d+)/.exec(readFileSync(kubeconfigFile, "utf8"))?.[1] ?? "";
  const [patch] = featureOf("monitoring").plan.talosPatches?.controlplane ?? [];
  const extraArgs = objectAt(patch as JsonObject, "cluster", "etcd", "extraArgs");
  const flags = Object.keys(extraArgs).map((name) => `--${name}=${textAt(extraArgs, name)}`);
  const commands = {
    api: ["socat", "TCP-LISTEN:6443,fork,reuseaddr", `TCP:${drillAddress}:${port}`],
    etcd: ["/etcd", "--data-dir=/tmp/etcd", ...flags],
  };
  const containers = Object.entries(commands).map(([name, command]) => ({
    name,
    image: controlPlaneImage,
    command,
  }));
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "control-plane", namespace: "kube-system" },
    spec: { hostNetwork: true, nodeSelector: onSite("vps"), containers },
  };
}
