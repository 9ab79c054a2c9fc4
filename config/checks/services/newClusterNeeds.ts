import { pathFinding } from "../../problems/finding";
import { charts } from "../../../catalog";
import { isRecord, mergeValues, textOrEmpty, valueAt } from "../../../base/values";
import { installedParts } from "../../model/cluster/installedParts";
import { placedPatches } from "../../model/nodes/patches";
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

/** A ServiceMonitor or a PodMonitor of a chart. */
interface Monitor {
  /** The path of its switch. */
  readonly path: string;
  /** The chart ignores it without these switches, which are off by default. */
  readonly needs?: readonly string[];
  /** The chart ignores it without this switch, which is on by default. */
  readonly unlessOff?: string;
}

const ofVault: readonly Monitor[] = [
  { path: "serverTelemetry.serviceMonitor.enabled" },
  { path: "global.serverTelemetry.prometheusOperator" },
];

const monitorsByChart: Readonly<Record<string, readonly Monitor[]>> = {
  cilium: [
    { path: "prometheus.serviceMonitor.enabled", needs: ["prometheus.enabled"] },
    {
      path: "operator.prometheus.serviceMonitor.enabled",
      unlessOff: "operator.prometheus.enabled",
    },
    { path: "envoy.prometheus.serviceMonitor.enabled", unlessOff: "envoy.prometheus.enabled" },
    {
      path: "hubble.metrics.serviceMonitor.enabled",
      needs: ["hubble.enabled", "hubble.metrics.enabled"],
    },
    {
      path: "hubble.relay.prometheus.serviceMonitor.enabled",
      needs: ["hubble.enabled", "hubble.relay.enabled", "hubble.relay.prometheus.enabled"],
    },
  ],
  "cert-manager": [
    { path: "prometheus.servicemonitor.enabled", unlessOff: "prometheus.enabled" },
    { path: "prometheus.podmonitor.enabled", unlessOff: "prometheus.enabled" },
  ],
  "external-dns": [{ path: "serviceMonitor.enabled" }],
  "sealed-secrets": [{ path: "metrics.serviceMonitor.enabled" }],
  "hcloud-csi": [{ path: "metrics.serviceMonitor.enabled", needs: ["metrics.enabled"] }],
  openbao: ofVault,
  vault: ofVault,
};

/** As in a template, an empty list is false. */
const isTrue = (value: unknown): boolean => Boolean(value) && [value].flat().length > 0;

function isCreated({ path, needs = [], unlessOff }: Monitor, read: Reader): boolean {
  if (unlessOff !== undefined && read(unlessOff) === false) return false;
  return [path, ...needs].every((key) => isTrue(read(key)));
}

const monitorNeeds = (chart: string, read: Reader): readonly Need[] =>
  (monitorsByChart[chart] ?? [])
    .filter((monitor) => isCreated(monitor, read))
    .map(({ path }) => ({ path, lacked: "the CRDs of Prometheus" }));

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

const patchNeeds = (settings: PartialSettings): readonly Need[] =>
  placedPatches(settings.talosPatches).flatMap(({ patch, path }) =>
    Object.entries(patchSwitches)
      .filter(([field]) => String(valueAt(patch, ...field.split("."))) === "true")
      .map(([field, lacked]) => ({ path: `${path}.${field}`, lacked })),
  );

/** Talos applies these before the first chart, so they can bring what is needed. */
const hasOwnManifests = (settings: PartialSettings): boolean =>
  placedPatches(settings.talosPatches).some(({ patch }) =>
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
      : { finding: pathFinding("overrides-fit-a-new-cluster", path) }),
  }));
