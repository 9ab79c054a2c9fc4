import { type Subject, unknown } from "../support/violationsOf";

/** The component of the cluster. */
export const cluster = { type: "hybrid:cluster:HybridCluster", name: "hybrid" } as const;

interface NodeOptions {
  readonly site?: string;
  readonly role?: string;
  readonly address?: string;
  readonly hostname?: string;
  readonly parent?: Subject;
}

/** A node. */
export function node(name: string, options: NodeOptions = {}): Subject {
  const {
    site = "vps",
    role = "controlplane",
    address = "5.78.43.147",
    hostname = name,
    parent = cluster,
  } = options;
  return {
    type: "hybrid:cluster:TalosNode",
    name,
    inputs: { site, role, hostname },
    outputs: { site, role, hostname, address },
    parent,
  };
}

/** The component of a cluster and its five nodes. */
export const compliantCluster: readonly Subject[] = [
  cluster,
  node("vps-0"),
  node("vps-1", { address: "5.78.106.249" }),
  node("home-0", { site: "home", address: "10.2.1.1" }),
  node("worker-0", { site: "home", role: "worker", address: "10.2.2.1" }),
  node("gpu-0", { site: "home", role: "worker", address: "10.2.2.2" }),
];

/** Component of a node, as the parent of its machine. */
export const nodeOf = (name: string) => ({ type: "hybrid:cluster:TalosNode", name }) as const;

/** A server of a node. */
export function server(
  name: string,
  inputs: Readonly<Record<string, unknown>> = {},
  links: Pick<Subject, "parent" | "propertyDependencies"> = {},
): Subject {
  return {
    type: "hcloud:index/server:Server",
    name,
    inputs: { publicNets: [{ ipv4Enabled: true }], ...inputs },
    parent: nodeOf(name),
    ...links,
  };
}

/** A server with these firewalls, whose ids are unknown in the first preview. */
export const behind = (name: string, ...firewalls: readonly Subject[]): readonly Subject[] => [
  ...firewalls,
  server(
    name,
    { firewallIds: firewalls.map(() => unknown) },
    { propertyDependencies: { firewallIds: firewalls } },
  ),
];

/** One inbound firewall rule. */
export function opening(
  port: unknown,
  protocol: unknown = "tcp",
  sourceIps: unknown = ["0.0.0.0/0", "::/0"],
): Readonly<Record<string, unknown>> {
  return { direction: "in", protocol, port, sourceIps };
}

/** A firewall. Its id is unknown in the preview that creates it. */
export function firewall(name: string, rules: readonly unknown[], id: unknown = unknown): Subject {
  return {
    type: "hcloud:index/firewall:Firewall",
    name,
    inputs: { rules },
    outputs: { rules, id },
  };
}

/** The machine config of a node, with one document for each patch. */
export function configuration(name: string, patches: readonly string[]): Subject {
  return {
    type: "talos:machine/configurationApply:ConfigurationApply",
    name,
    inputs: { node: "5.78.43.147", configPatches: patches },
  };
}

/** An object of Kubernetes, such as `manifest("apps/v1:Deployment", …)`. */
export function manifest(
  type: string,
  name: string,
  fields: Readonly<Record<string, unknown>>,
  namespace?: string,
): Subject {
  const { metadata, ...rest } = fields;
  const own = { name, ...(namespace !== undefined && { namespace }) };
  return {
    type: `kubernetes:${type}`,
    name,
    inputs: {
      kind: type.slice(type.lastIndexOf(":") + 1),
      metadata: { ...own, ...(metadata as object | undefined) },
      ...rest,
    },
    // What a first preview shows to stack rules.
    outputs: {},
  };
}

/** A Deployment with this pod spec. */
export const deployment = (
  name: string,
  podSpec: unknown,
  { namespace = "apps", ...spec }: Readonly<Record<string, unknown>> & { namespace?: string } = {},
): Subject =>
  manifest(
    "apps/v1:Deployment",
    name,
    { spec: { ...spec, template: { spec: podSpec } } },
    namespace,
  );

/** A release with an exact version. */
export const release = (
  chart: string,
  values: unknown = {},
  inputs: Readonly<Record<string, unknown>> = {},
): Subject => ({
  type: "kubernetes:helm.sh/v3:Release",
  name: chart,
  inputs: { chart, name: chart, namespace: "apps", version: "1.2.3", values, ...inputs },
  outputs: {},
});

/** A Galera cluster with three members. */
export const mariaDb = (spec: Readonly<Record<string, unknown>> = {}): Subject =>
  manifest(
    "k8s.mariadb.com/v1alpha1:MariaDB",
    "galera",
    { spec: { replicas: 3, galera: { enabled: true }, ...spec } },
    "dns",
  );

/** Node selector for a site. */
export const onSite = (site: string) =>
  ({ nodeSelector: { "hybrid.cluster/site": site } }) as const;

/** A required node affinity. */
export const requiring = (...matchExpressions: readonly unknown[]) => ({
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
  },
});

/** A required anti-affinity by host name. By default it selects all pods of the namespace. */
export const avoiding = (term: object) => ({
  podAntiAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [
      { topologyKey: "kubernetes.io/hostname", labelSelector: {}, ...term },
    ],
  },
});

/** A requirement of a node affinity. */
export const inList = (key: string, ...values: readonly string[]) => ({
  key,
  operator: "In",
  values,
});

export const hostnames = (...names: readonly string[]) =>
  inList("kubernetes.io/hostname", ...names);

/** Spec of a claim. */
export const claimSpec = (
  storageClassName: unknown,
  storage: unknown = "10Gi",
  accessModes: unknown = ["ReadWriteOnce"],
) => ({ storageClassName, accessModes, resources: { requests: { storage } } });

/** A PersistentVolumeClaim. */
export const claim = (name: string, spec: unknown, namespace = "apps"): Subject =>
  manifest("core/v1:PersistentVolumeClaim", name, { spec }, namespace);

/** A StatefulSet with one claim per replica. */
export const statefulSet = (
  name: string,
  podSpec: Readonly<Record<string, unknown>>,
  spec: unknown,
  more: Readonly<Record<string, unknown>> = {},
): Subject =>
  manifest(
    "apps/v1:StatefulSet",
    name,
    {
      spec: {
        template: { spec: podSpec },
        volumeClaimTemplates: [{ metadata: { name: "data" }, spec }],
        ...more,
      },
    },
    "apps",
  );

/** Volume of a pod for a claim. */
export const mounting = (claimName: unknown) => ({
  volumes: [{ name: "data", persistentVolumeClaim: { claimName } }],
});
