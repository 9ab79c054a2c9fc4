import { size } from "../../../catalog/chart";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { dns, publicAddresses, tcp } from "../../../config/names/networkRules";
import { kourier, queueProxy, servingNamespace } from "../../apps/model/scaleToZero";
import type { Site } from "../../../config/sections/settings";
import { images } from "./chart";
import { type Installation, installationObject } from "./installation";
import { closedNamespace, nodes, policy } from "./network";

const namespace = servingNamespace;
const gateway = kourier.labels.app;

export const serving: Installation = {
  kind: "KnativeServing",
  namespace,
  workloads: [
    { name: "activator", size: size(100, 48, 384), budget: "activator-pdb" },
    { name: "autoscaler", size: size(20, 48, 256) },
    { name: "controller", size: size(20, 64, 384) },
    { name: "webhook", size: size(50, 48, 256), budget: "webhook-pdb" },
    { name: "net-kourier-controller", container: "controller", size: size(20, 64, 384) },
    {
      name: gateway,
      container: "kourier-gateway",
      size: size(100, 64, 384),
      budget: `${gateway}-pdb`,
    },
  ],
  // It scales by CPU, never to zero.
  stopped: ["autoscaler-hpa"],
};

/** The fields of a pod that applications use, and that Knative rejects by default. */
const podFields = [
  "affinity",
  "nodeselector",
  "tolerations",
  "topologyspreadconstraints",
  "runtimeclassname",
  "securitycontext",
  "init-containers",
  "volumes-csi",
  "dnspolicy",
  "dnsconfig",
];

const features = {
  ...Object.fromEntries(podFields.map((field) => [`kubernetes.podspec-${field}`, "enabled"])),
  "kubernetes.containerspec-addcapabilities": "enabled",
  "multi-container-probing": "enabled",
  // A function then meets the standard `restricted` without settings of its own.
  "secure-pod-defaults": "enabled",
};

/** Knative averages the requests over a window, and then keeps the last pod for the retention period. */
function autoscaler(idleSeconds: number) {
  const windowSeconds = Math.min(60, idleSeconds);
  return {
    "stable-window": `${windowSeconds}s`,
    "scale-to-zero-pod-retention-period": `${idleSeconds - windowSeconds}s`,
    "allow-zero-initial-scale": "true",
  };
}

/** Each revision has a Deployment and two Services. Two earlier ones stay for a rollback. */
export const keptRevisions = 2;
const gc = {
  "min-non-active-revisions": "0",
  "max-non-active-revisions": String(keptRevisions),
  "retain-since-create-time": "disabled",
  "retain-since-last-active-time": "disabled",
};

/** The registry of an image, as Knative's controller names it. */
export function registryOfImage(image: string): string {
  const [, host = "docker.io"] = /^([^/]*[.:][^/]*|localhost)\//.exec(image) ?? [];
  return host === "docker.io" ? "index.docker.io" : host;
}

interface ServingOptions {
  readonly site: Site;
  readonly idleSeconds: number;
  /** Their tags are left to the nodes, which have the mirrors and the private roots. */
  readonly registries: readonly string[];
  /** By namespace, the domain of its services. All other services are private. */
  readonly domains: ReadonlyMap<string, string>;
}

/** The namespace decides, not a label, which a tenant could set. No route has a name below `invalid`. */
function domainTemplate(domains: ServingOptions["domains"]): string {
  const cases = [...domains].map(([owner, domain]) => `if eq .Namespace "${owner}"}}${domain}`);
  return `{{.Name}}.{{${cases.join("{{else ")}{{else}}{{.Namespace}}.{{.Domain}}{{end}}`;
}

export function servingObject(options: ServingOptions): PlannedObject {
  const { site, idleSeconds, registries, domains } = options;
  const { requestMillicores, requestMiB, limitMiB } = queueProxy.size;
  return installationObject(serving, site, {
    ingress: { kourier: { enabled: true, "service-type": "ClusterIP" } },
    registry: { override: { [`${gateway}/kourier-gateway`]: images.envoy } },
    config: {
      network: {
        "ingress-class": "kourier.ingress.networking.knative.dev",
        // The Gateway ends TLS.
        "default-external-scheme": "https",
        "autocreate-cluster-domain-claims": "true",
        ...(domains.size > 0 && { "domain-template": domainTemplate(domains) }),
      },
      domain: { [domains.size > 0 ? "private.invalid" : "svc.cluster.local"]: "" },
      features,
      autoscaler: autoscaler(idleSeconds),
      gc,
      deployment: {
        "registries-skipping-tag-resolving": [...new Set(registries)].sort().join(","),
        "queue-sidecar-cpu-request": `${requestMillicores}m`,
        "queue-sidecar-memory-request": `${requestMiB}Mi`,
        "queue-sidecar-memory-limit": `${limitMiB}Mi`,
      },
    },
  });
}

export const servingPolicies: readonly PlannedObject[] = [
  closedNamespace(namespace),
  policy({ name: "gateway", namespace }, kourier.labels, {
    ingress: [{ fromEntities: ["ingress"], toPorts: [tcp(kourier.external.port)] }],
  }),
  // It connects to the host in the name of any image, and reports the answer to the tenant.
  policy(
    { name: "controller", namespace },
    { app: "controller" },
    {
      egress: [
        dns,
        { toEntities: [...nodes, "kube-apiserver"], toPorts: [443, 6443].map(tcp) },
        publicAddresses,
      ],
    },
  ),
];
