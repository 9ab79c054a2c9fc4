import { avoidNodes, type ChartContainer, type InstalledChart, size } from "./chart";

const linux = { "kubernetes.io/os": "linux" };
const allTaints = [{ operator: "Exists" }];

const onNodesWith = (matchLabels: Readonly<Record<string, string>>) => ({
  requiredDuringSchedulingIgnoredDuringExecution: [
    { labelSelector: { matchLabels }, topologyKey: "kubernetes.io/hostname" },
  ],
});

/** Anti-affinity of the chart: no two pods with these labels on one node. */
const podAntiAffinity = (matchLabels: Readonly<Record<string, string>>) => ({
  podAntiAffinity: onNodesWith(matchLabels),
});

const initContainer = (name: string, isPrivileged?: true): ChartContainer => ({
  name,
  resources: "initResources",
  size: size(10, 32, 128),
  isInit: true,
  ...(isPrivileged && { isPrivileged }),
});

const definitions =
  "https://raw.githubusercontent.com/cilium/cilium/v{version}/pkg/k8s/apis/cilium.io/client/crds";

/** The oldest Kubernetes with which this version of Cilium is tested, from its page "Kubernetes Compatibility". */
export const oldestKubernetesOfCilium = "1.33";

/** CNI plugin and Gateway controller. */
export const cilium = {
  name: "cilium",
  source: "1.20.6, helm.cilium.io",
  nextVersion: {
    oneMinorAtATime: true,
    needs:
      "The last patch release first, and the Gateway API version that it requires. Renew `oldestKubernetesOfCilium`.",
  },
  release: "cilium",
  namespace: "kube-system",
  chart: "cilium",
  repository: "https://helm.cilium.io",
  // Before 1.20.2, a Gateway published the addresses of all nodes, including home nodes.
  version: "1.20.6",
  timeoutSeconds: 900,
  atomic: false,
  definitionUrls: [
    `${definitions}/v2/ciliumnetworkpolicies.yaml`,
    `${definitions}/v2/ciliumclusterwidenetworkpolicies.yaml`,
    `${definitions}/v2/ciliumloadbalancerippools.yaml`,
    `${definitions}/v2alpha1/ciliumgatewayclassconfigs.yaml`,
    `${definitions}/v2alpha1/ciliuml2announcementpolicies.yaml`,
  ],
  images: ["image", "operator.image", "envoy.image"],
  defaults: {
    nodeSelector: linux,
    affinity: podAntiAffinity({ "k8s-app": "cilium" }),
    tolerations: allTaints,
    updateStrategy: { rollingUpdate: { maxUnavailable: 2 } },
    MTU: 0,
    cni: { resources: { limits: { cpu: 1 } } },
    envoy: {
      nodeSelector: linux,
      affinity: {
        ...podAntiAffinity({ "k8s-app": "cilium-envoy" }),
        podAffinity: onNodesWith({ "k8s-app": "cilium" }),
        nodeAffinity: avoidNodes({ "cilium.io/no-schedule": "true" }),
      },
      tolerations: allTaints,
      updateStrategy: { rollingUpdate: { maxUnavailable: 2 } },
    },
    operator: {
      nodeSelector: linux,
      affinity: podAntiAffinity({ "io.cilium/app": "operator" }),
      tolerations: [
        { key: "node-role.kubernetes.io/control-plane", operator: "Exists" },
        { key: "node-role.kubernetes.io/master", operator: "Exists" },
        { key: "node-role.kubernetes.io/etcd", operator: "Exists" },
        { key: "node.kubernetes.io/not-ready", operator: "Exists" },
        { key: "node.cloudprovider.kubernetes.io/uninitialized", operator: "Exists" },
      ],
      updateStrategy: { rollingUpdate: { maxSurge: "25%", maxUnavailable: "50%" } },
      podDisruptionBudget: { enabled: false, maxUnavailable: 1 },
    },
    gatewayAPI: {
      enabled: false,
      gatewayClass: { create: "auto" },
      secretsNamespace: { name: "cilium-secrets" },
    },
  },
  workloads: [
    {
      kind: "DaemonSet",
      name: "cilium",
      placement: "every",
      placementPaths: [""],
      labels: { "k8s-app": "cilium", "app.kubernetes.io/name": "cilium-agent" },
      hasOnlyOwnLabels: true,
      podSpec: { priorityClassName: "system-node-critical" },
      hostNetwork: true,
      strategy: "updateStrategy",
      containers: [
        initContainer("config"),
        initContainer("apply-sysctl-overwrites"),
        initContainer("mount-bpf-fs", true),
        initContainer("clean-cilium-state"),
        {
          name: "install-cni-binaries",
          // `initResources` has no effect on this container. Its default limit is 1 GiB.
          resources: "cni.resources",
          size: size(10, 10, 128),
          isInit: true,
          isLimitedByDefault: true,
        },
        // High limit: without the agent, the node loses its pod network.
        {
          name: "cilium-agent",
          resources: "resources",
          size: size(100, 300, 768),
          ports: [9879],
          optionalPorts: [
            { port: 4244, path: "hubble.enabled", default: true },
            { port: 9962, path: "prometheus.enabled", default: false },
          ],
        },
      ],
    },
    {
      kind: "DaemonSet",
      name: "cilium-envoy",
      placement: "every",
      placementPaths: ["envoy"],
      labels: { "k8s-app": "cilium-envoy", "app.kubernetes.io/name": "cilium-envoy" },
      hasOnlyOwnLabels: true,
      podSpec: { priorityClassName: "system-node-critical" },
      hostNetwork: true,
      strategy: "envoy.updateStrategy",
      enabledBy: [{ path: "envoy.enabled", default: true }],
      containers: [
        {
          name: "cilium-envoy",
          resources: "envoy.resources",
          // In the drill `gateway`, 32 uploads over HTTP/2 take 820 MiB. On a node, the buffers of their sockets count too.
          size: { ...size(50, 96, 1_280), peakMiB: 1_024 },
          ports: [9964],
        },
      ],
    },
    {
      kind: "Deployment",
      name: "cilium-operator",
      placement: "vps",
      placementPaths: ["operator"],
      labels: {
        "io.cilium/app": "operator",
        name: "cilium-operator",
        "app.kubernetes.io/name": "cilium-operator",
      },
      hasOnlyOwnLabels: true,
      addedTolerations: [{ key: "node.cilium.io/agent-not-ready", operator: "Exists" }],
      podSpec: { priorityClassName: "system-cluster-critical" },
      hostNetwork: true,
      isSpread: true,
      strategy: "operator.updateStrategy",
      disruptionBudget: "operator.podDisruptionBudget",
      replicas: { path: "operator.replicas", default: 2, count: 2 },
      containers: [
        {
          name: "cilium-operator",
          resources: "operator.resources",
          size: size(20, 96, 256),
          ports: [9234, 9963],
        },
      ],
    },
    {
      kind: "Deployment",
      name: "hubble-relay",
      placement: "vps",
      placementPaths: ["hubble.relay"],
      enabledBy: [
        { path: "hubble.enabled", default: true },
        { path: "hubble.relay.enabled", default: false },
      ],
      containers: [{ name: "hubble-relay", resources: "hubble.relay.resources" }],
    },
  ],
} as const satisfies InstalledChart;
