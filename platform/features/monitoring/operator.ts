import { size } from "../../../catalog/chart";
import { images as coreImages } from "../../../catalog/images";
import { resourcesOf } from "../../../catalog/values";
import type { PlannedRelease } from "../../../config/model/plans/plan";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { clusterwidePolicy } from "../../../base/kubernetes/ciliumPolicy";
import { containerSecurity } from "../../../base/kubernetes/containerSecurity";
import { podsOf } from "../../../config/names/networkRules";
import type { CoreSettings, Site } from "../../../config/sections/settings";
import { tenantLabel } from "../../../config/names/tenantLabel";
import { fallbackScrapeProtocol, type Scraper } from "./collection/scrapeConfigs";
import { appName } from "./collection/targets";
import {
  type Container,
  dataDirectory,
  type PodTemplate,
  reads,
  type Workload,
} from "./collection/workload";
import { definitions, images } from "./images";
import type { Target } from "./requests";
import { namespace } from "./schema";

/* Prometheus Operator runs Prometheus, and adds the monitors and rules of the owner's namespaces to it. */

const group = "monitoring.coreos.com";
export const monitoringApi = `${group}/v1`;
const operatorName = "operator";
const operatorPort = 8080;

/** Of the Prometheus, and of the PrometheusRule with the alerts of the platform. */
export const objectName = "hybrid";
export const statefulSetName = `prometheus-${objectName}`;

/** The Secret with the scrape jobs of the platform and the address of Alertmanager, and its keys. */
export const additionsSecret = {
  name: "prometheus-additions",
  jobs: "jobs.yaml",
  alertmanagers: "alertmanagers.yaml",
} as const;

/** By the prefix of their selectors in a Prometheus. */
export const ownerKinds = {
  serviceMonitor: "ServiceMonitor",
  podMonitor: "PodMonitor",
  probe: "Probe",
  rule: "PrometheusRule",
} as const;

const unusedKinds = "alertmanagerconfigs alertmanagers prometheusagents scrapeconfigs thanosrulers";

export const definitionsRelease: PlannedRelease = {
  chart: definitions,
  values: {
    crds: {
      // Without the CRDs, each Helm release of the owner that has a monitor would fail.
      annotations: { "helm.sh/resource-policy": "keep" },
      ...Object.fromEntries(unusedKinds.split(" ").map((kinds) => [kinds, { enabled: false }])),
    },
  },
};

const rule = (apiGroup: string, resources: string, verbs: string) => ({
  apiGroups: [apiGroup],
  resources: resources.split(" "),
  verbs: verbs.split(" "),
});

export const operator = (site: Site): Workload => ({
  name: operatorName,
  namespace,
  runsOn: site,
  access: [
    reads(group, ...Object.values(ownerKinds).map((kind) => `${kind.toLowerCase()}s`)),
    reads("", "namespaces"),
    // A monitor names those with its credentials and certificates.
    reads("", "secrets", "configmaps"),
    rule("events.k8s.io", "events", "create patch"),
  ],
  namespaceAccess: [
    rule(group, "prometheuses", "get list watch patch"),
    rule(group, "prometheuses/status prometheuses/finalizers", "update patch"),
    rule("apps", "statefulsets", "get list watch create update patch delete"),
    rule("", "secrets configmaps", "get list watch create update patch delete"),
    rule("", "services", "get"),
    rule("", "pods", "list delete"),
  ],
  containers: [
    {
      name: operatorName,
      image: images.operator,
      size: size(10, 48, 192),
      args: [
        `--prometheus-config-reloader=${images.reloader}`,
        // The default of 10m would stay beside the resources in the spec.
        "--config-reloader-cpu-limit=0",
        `--prometheus-instance-namespaces=${namespace}`,
        // A Secret can arrive after its monitor, and change.
        "--watch-referenced-objects-in-all-namespaces",
        // With an operator of the owner, each manages only its own Prometheus.
        `--controller-id=${objectName}`,
        // A StatefulSet does not replace a pod that never becomes ready.
        "--repair-policy-for-statefulsets=delete",
        "--log-level=warn",
      ],
      port: operatorPort,
      ready: "/healthz",
    },
  ],
});

export const operatorTarget: Target = {
  job: "prometheus-operator",
  namespace,
  labels: { [appName]: operatorName },
  port: operatorPort,
  metrics: ["prometheus_operator_managed_resources"],
};

/** The operator adds it to the pod of Prometheus. */
export const reloader: Container = {
  name: "config-reloader",
  image: images.reloader,
  size: size(5, 16, 64),
};

/** What Prometheus reads to find the targets of a ServiceMonitor. */
export const monitorDiscovery = [
  reads("", "services", "endpoints"),
  reads("discovery.k8s.io", "endpointslices"),
];

/** An application admits only its callers, and the stack file does not have the ports of a monitor. */
export function appAccess(scraper: Scraper, { apps }: CoreSettings): readonly PlannedObject[] {
  const values = apps.map(({ name }) => name);
  const ofApps = { key: "k8s:io.kubernetes.pod.namespace", operator: "In", values };
  const policy = clusterwidePolicy({
    metadata: { name: `hybrid-${namespace}-apps` },
    spec: {
      endpointSelector: { matchExpressions: [ofApps] },
      enableDefaultDeny: { ingress: false },
      ingress: [{ fromEndpoints: [podsOf(namespace, { [appName]: scraper.name })] }],
    },
  });
  return values.length > 0 ? [policy] : [];
}

export const ruleObject = (spec: object): PlannedObject => ({
  apiVersion: monitoringApi,
  kind: ownerKinds.rule,
  metadata: { name: objectName, namespace },
  spec,
});

const ownerNamespaces = { matchExpressions: [{ key: tenantLabel, operator: "DoesNotExist" }] };

/** A monitor for all namespaces would send its credentials to the pods of a tenant, and store their series. */
const ownerClass = (tenants: readonly string[]) => ({
  name: "owner",
  default: true,
  fallbackScrapeProtocol,
  ...(tenants.length > 0 && {
    relabelings: [
      { sourceLabels: ["__meta_kubernetes_namespace"], regex: tenants.join("|"), action: "drop" },
    ],
  }),
});

const database = { directory: "prometheus", mountPath: "/prometheus" } as const;
const lockFile = `${dataDirectory}/${database.directory}/lock`;

/** Between a Deployment and the operator's pod, Pulumi deletes the former one last. Both have the same volume. */
export const waitForLock = {
  name: "wait-for-lock",
  image: coreImages.busybox,
  command: ["sh", "-c", `[ ! -e ${lockFile} ] || flock ${lockFile} true || true`],
  resources: resourcesOf(reloader.size),
  securityContext: containerSecurity(),
  volumeMounts: [{ name: "data", mountPath: dataDirectory }],
};

/** The operator has its own probes and arguments for the first container. */
function containersOf({ spec }: PodTemplate) {
  const [server, ...others] = spec.containers;
  const { name, resources } = others.find((container) => container.name === reloader.name) ?? {};
  if (server === undefined || name === undefined)
    throw new RangeError("expected Prometheus and its reloader");
  const data = { name: "data", mountPath: dataDirectory };
  return {
    image: server.image,
    version: server.image.replace(/.*:/, ""),
    resources: server.resources,
    initContainers: [{ name: `init-${name}`, resources }, waitForLock],
    containers: [
      // A claim template would give the claim another name. This mount replaces that of the operator.
      {
        name: server.name,
        volumeMounts: [{ ...data, mountPath: database.mountPath, subPath: database.directory }],
      },
      { name, resources },
      ...others.filter((container) => container.name !== name),
    ],
  };
}

/** @param settings further fields of its spec */
export const prometheusObject = (
  pod: PodTemplate,
  settings: object,
  tenantNamespaces: readonly string[],
): PlannedObject => ({
  apiVersion: monitoringApi,
  kind: "Prometheus",
  metadata: {
    name: objectName,
    namespace,
    annotations: {
      "operator.prometheus.io/controller-id": objectName,
      // `Available` would wait for the lock of the volume.
      "pulumi.com/waitFor": "condition=Reconciled",
    },
  },
  spec: {
    ...pod.spec,
    ...containersOf(pod),
    ...settings,
    podMetadata: { annotations: pod.metadata.annotations },
    serviceName: pod.metadata.labels[appName],
    prometheusExternalLabelName: "",
    replicaExternalLabelName: "",
    additionalScrapeConfigs: { name: additionsSecret.name, key: additionsSecret.jobs },
    additionalAlertManagerConfigs: {
      name: additionsSecret.name,
      key: additionsSecret.alertmanagers,
    },
    ...Object.fromEntries(
      Object.keys(ownerKinds).flatMap((prefix) => [
        [`${prefix}Selector`, {}],
        [`${prefix}NamespaceSelector`, ownerNamespaces],
      ]),
    ),
    scrapeClasses: [ownerClass(tenantNamespaces)],
  },
});
