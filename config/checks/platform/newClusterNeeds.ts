import { charts } from "../../../catalog";
import { mergeValues } from "../../../catalog/values";
import { isRecord, textOrEmpty, valueAt } from "../../base/values";
import { installedParts } from "../../model/cluster/installedParts";
import { removalFix } from "../../problems/fix";
import type { Problem } from "../../problems/problem";
import type { Check, PartialSettings } from "../common/check";

/* The platform is installed before the features and before `custom/`. An override can need one of those. */

interface Need {
  /** The value that has the need. */
  readonly path: string;
  /** What a new cluster lacks at that moment. */
  readonly lacked: string;
}

type Reader = (path: string) => unknown;

const monitors = "the CRDs of Prometheus";

const ofVault = [
  "serverTelemetry.serviceMonitor.enabled",
  "global.serverTelemetry.prometheusOperator",
];

/** The switch of a monitor, and the switches without which the chart ignores it. Those that are on by default begin with `?`. */
const monitorSwitches: Readonly<Record<string, readonly string[]>> = {
  cilium: [
    "prometheus.serviceMonitor.enabled prometheus.enabled",
    "operator.prometheus.serviceMonitor.enabled ?operator.prometheus.enabled",
    "envoy.prometheus.serviceMonitor.enabled ?envoy.prometheus.enabled",
    "hubble.metrics.serviceMonitor.enabled hubble.enabled hubble.metrics.enabled",
    "hubble.relay.prometheus.serviceMonitor.enabled hubble.enabled hubble.relay.enabled hubble.relay.prometheus.enabled",
  ],
  "cert-manager": [
    "prometheus.servicemonitor.enabled ?prometheus.enabled",
    "prometheus.podmonitor.enabled ?prometheus.enabled",
  ],
  "external-dns": ["serviceMonitor.enabled"],
  "sealed-secrets": ["metrics.serviceMonitor.enabled"],
  "hcloud-csi": ["metrics.serviceMonitor.enabled metrics.enabled"],
  openbao: ofVault,
  vault: ofVault,
};

/** As in a template, an empty list is false. */
const isTrue = (value: unknown): boolean => Boolean(value) && [value].flat().length > 0;

const monitorNeeds = (chart: string, read: Reader): readonly Need[] =>
  (monitorSwitches[chart] ?? []).flatMap((line) => {
    const [path = "", ...others] = line.split(" ");
    const isOn = (key: string): boolean =>
      key.startsWith("?") ? read(key.slice(1)) !== false : isTrue(read(key));
    return [path, ...others].every(isOn) ? [{ path, lacked: monitors }] : [];
  });

function ciliumNeeds(read: Reader): readonly Need[] {
  const method = "hubble.tls.auto.method";
  const hasCertificates = isTrue(read("hubble.enabled")) && read(method) === "certmanager";
  const dashboards = ["dashboards", "operator.dashboards", "hubble.metrics.dashboards"].filter(
    (at) =>
      isTrue(read(`${at}.enabled`)) &&
      !/^(kube-system|default|)$/.test(textOrEmpty(read(`${at}.namespace`))),
  );
  return [
    ...(hasCertificates ? [{ path: method, lacked: "the CRDs of cert-manager" }] : []),
    ...dashboards.map((at) => ({ path: `${at}.namespace`, lacked: "that namespace" })),
  ];
}

/** Kubernetes creates no pod with a class that does not exist. It has only its two own. */
function priorityNeeds(values: unknown, above: readonly string[] = []): readonly Need[] {
  return Object.entries(isRecord(values) ? values : {}).flatMap(([key, value]) => {
    if (key !== "priorityClassName") return priorityNeeds(value, [...above, key]);
    const isOwn = typeof value === "string" && !/^(system-(cluster|node)-critical|)$/.test(value);
    return isOwn ? [{ path: [...above, key].join("."), lacked: "that PriorityClass" }] : [];
  });
}

function chartNeeds(settings: PartialSettings): readonly Need[] {
  const { helmValues = {}, features = [], ...core } = settings;
  if (Object.keys(helmValues).length === 0) return [];
  const installed = installedParts(core).flatMap(({ releases }) => releases);
  // A feature can switch on the metrics that a monitor needs.
  const ofFeatures = features.reduce(
    (all, { plan }) => mergeValues(all, plan.ciliumValues ?? {}),
    {},
  );
  return [...new Set(installed.map(({ chart }) => chart.name))].flatMap((chart) => {
    const values = helmValues[chart] ?? {};
    const merged = chart === charts.cilium.name ? mergeValues(ofFeatures, values) : values;
    const read: Reader = (path) => valueAt(merged, ...path.split("."));
    return [
      ...monitorNeeds(chart, read),
      ...(chart === charts.cilium.name ? ciliumNeeds(read) : []),
      ...priorityNeeds(values),
    ].map(({ path, lacked }) => ({ path: `helmValues.${chart}.${path}`, lacked }));
  });
}

const patchSwitches = {
  "cluster.externalCloudProvider.enabled": "a cloud controller, without which no node takes pods",
  "machine.kubelet.extraArgs.rotate-server-certificates":
    "an approver of the kubelets' certificates, without which no command runs in a pod",
};

const patchesIn = ({ talosPatches = {} }: PartialSettings) =>
  Object.entries(talosPatches).flatMap(([target, patches = []]) =>
    patches.map((patch, index) => ({ patch, at: `talosPatches.${target}[${index}]` })),
  );

const patchNeeds = (settings: PartialSettings): readonly Need[] =>
  patchesIn(settings).flatMap(({ patch, at }) =>
    Object.entries(patchSwitches)
      .filter(([field]) => String(valueAt(patch, ...field.split("."))) === "true")
      .map(([field, lacked]) => ({ path: `${at}.${field}`, lacked })),
  );

/** Talos applies these before the first chart, so they can bring what is needed. */
const hasOwnManifests = (settings: PartialSettings): boolean =>
  patchesIn(settings).some(({ patch }) =>
    [["extraManifests"], ["inlineManifests"], ["externalCloudProvider", "manifests"]].some((path) =>
      isTrue(valueAt(patch, "cluster", ...path)),
    ),
  );

/** Refuses overrides with which a first deployment, and so the restore of a whole cluster, would fail. */
export const newClusterNeeds: Check = (settings) =>
  [...chartNeeds(settings), ...patchNeeds(settings)].map(({ path, lacked }): Problem => ({
    path,
    message: `needs ${lacked}, which a new cluster lacks when it installs the platform; a first deployment or a restore of the cluster would fail`,
    ...removalFix(path),
    ...(hasOwnManifests(settings)
      ? { isWarning: true }
      : { deployedAs: [[":Release::", charts.certManager.release]] }),
  }));
