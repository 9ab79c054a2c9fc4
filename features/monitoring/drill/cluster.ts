import { readFileSync } from "node:fs";
import { parse, stringify } from "yaml";
import { images as coreImages } from "../../../catalog/images";
import type { PlannedObject } from "../../../config/features/plan";
import { objectsOf } from "../../../config/features/planObjects";
import { type JsonObject, objectAt, textAt } from "../../../config/json";
import type { Settings } from "../../../config/schema";
import { onSite } from "../../../config/siteLabel";
import { programOf } from "../../../drills/grounds/daemons/prerequisites";
import { drillAddress } from "../../../drills/grounds/realNode/network";
import type { RealNodeOptions } from "../../../drills/grounds/realNode/stage";
import { exampleInput } from "../../../tests/support/examples";
import { authorizationSecret } from "../../telemetry/schema";
import { alertmanagerConfiguration, alertmanagerSecret } from "../alertmanager";
import { images } from "../images";
import { additionsSecret } from "../operator";
import { urlSecrets } from "../schema";
import { additionsIn, settingsWith } from "../tests/stack";
import {
  builtImage,
  debianImage,
  definitionObjects,
  forPackage,
  prometheusImages,
} from "../../../drills/grounds/realNode/monitoring/operator";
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
export const appPath = "/metrics.txt?price=$1";

const alerts = { email: "ops@drill.test", ntfy: true, webhook: true, heartbeat: true };
const sections = {
  ...exampleInput("hybrid"),
  smtp: { host: drillAddress, port: ports.smtp, security: "none", from: "cluster@drill.test" },
  apps: [
    { name: "shop", image: "busybox:1.37.0", site: "home", port: 8080, hostname, metrics: appPath },
  ],
};

export const settings = settingsWith({
  ...sections,
  monitoring: { alerts },
  tenants: [{ name: "alice", memoryGiB: 1 }],
  telemetry: { endpoint: outside, authorization: true },
});

export const aloneSettings = settingsWith({
  ...sections,
  monitoring: { alerts, alertsOnly: true },
  appBackups: { bucket: "backups", endpoint: "https://s3.example.org" },
});

export function featureOf(key: string, { features }: Settings = settings) {
  const found = features?.find((one) => one.key === key);
  if (found === undefined) throw new RangeError(`hybrid:${key}: is off`);
  return found;
}

/** Prometheus 2 does not know this field. */
const forVersion2 = (text: string): string =>
  text.replaceAll(/^ *fallback_scrape_protocol: .*\n/gm, "");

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

function adapted(planned: PlannedObject): JsonObject {
  const object = structuredClone(planned) as unknown as JsonObject;
  if (planned.kind === "ConfigMap" && planned.metadata.name === "collector") {
    const text = withoutEvents(textAt(object, "data", "collector.yaml"));
    Object.assign(objectAt(object, "data"), { "collector.yaml": text });
  }
  const rules = textAt(object, "data", "rules.yaml");
  if (rules !== "") {
    Object.assign(objectAt(object, "data"), {
      "prometheus.yaml": forVersion2(textAt(object, "data", "prometheus.yaml")),
      "rules.yaml": impatient(rules),
    });
  }
  // The nodes of the drill have no resolver.
  const hostAliases = [{ ip: drillAddress, hostnames: [hostname] }];
  if (planned.kind === "Deployment") {
    Object.assign(objectAt(object, "spec", "template", "spec"), { hostAliases });
  }
  if (planned.kind === "Prometheus") Object.assign(objectAt(object, "spec"), { hostAliases });
  return forPackage(object);
}

const secret = (
  namespace: string,
  { name, key }: { name: string; key: string },
  value: string,
) => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name, namespace },
  stringData: { [key]: value },
});

/** Without the collectors of `hybrid:monitoring`, which are those of `hybrid:telemetry` with Loki as their endpoint. */
export function monitoringObjects(of = settings): readonly JsonObject[] {
  const { plan } = featureOf("monitoring", of);
  const urls = Object.entries(urlSecrets).map(
    ([name, key]) => [key, `${outside}/${name}\n`] as const,
  );
  const configuration = alertmanagerConfiguration(alerts, settings, Object.fromEntries(urls));
  const objects = objectsOf(plan).filter(
    ({ metadata: { name } }) => !absent.test(name) && name !== "agent" && name !== "collector",
  );
  const additions = {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: additionsSecret.name, namespace: "monitoring" },
    stringData: Object.fromEntries(
      Object.entries(additionsIn(settings)).map(([key, text]) => [key, forVersion2(text)]),
    ),
  };
  return [
    ...(of === settings ? [...definitionObjects(), additions] : []),
    secret("monitoring", alertmanagerSecret, configuration),
    ...objects.map(adapted),
  ];
}

export const telemetryObjects = (): readonly JsonObject[] => [
  secret("telemetry", authorizationSecret, header),
  ...objectsOf(featureOf("telemetry").plan)
    .filter(({ metadata }) => !absent.test(metadata.name) && metadata.name !== "kube-state-metrics")
    .map(adapted),
];

/** An application that serves a metric and writes a log line, with the variables of `hybrid:telemetry`. */
export function appObjects(): readonly JsonObject[] {
  const env = featureOf("telemetry").appExtensions?.[0]?.extension.env ?? {};
  const script = `echo 'shop_orders_total 7' >/tmp/metrics.txt; echo 'the shop is open'; httpd -f -p 8080 -h /tmp`;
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
