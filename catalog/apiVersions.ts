/* A chart can ask which kinds the cluster serves, and creates other objects for each answer. */

type KindsByVersion = Readonly<Record<string, string>>;

/** Without a cluster, Helm knows these versions, but none of their kinds. */
const ofKubernetes: KindsByVersion = {
  v1: "ConfigMap PersistentVolume PersistentVolumeClaim Pod Secret Service ServiceAccount",
  "apps/v1": "DaemonSet Deployment StatefulSet",
  "autoscaling/v2": "HorizontalPodAutoscaler",
  "batch/v1": "CronJob Job",
  "networking.k8s.io/v1": "Ingress IngressClass NetworkPolicy",
  "policy/v1": "PodDisruptionBudget",
  "rbac.authorization.k8s.io/v1": "ClusterRole ClusterRoleBinding Role RoleBinding",
  "scheduling.k8s.io/v1": "PriorityClass",
  "storage.k8s.io/v1": "CSIDriver StorageClass",
};

/** By the name of a chart of the platform, its kinds that other charts use. */
export const kindsOfCharts: Readonly<Record<string, KindsByVersion>> = {
  "gateway-api-crds": {
    "gateway.networking.k8s.io/v1":
      "BackendTLSPolicy Gateway GatewayClass GRPCRoute HTTPRoute ReferenceGrant TCPRoute TLSRoute UDPRoute",
    "gateway.networking.k8s.io/v1beta1": "Gateway GatewayClass HTTPRoute ReferenceGrant",
  },
  cilium: { "cilium.io/v2": "CiliumClusterwideNetworkPolicy CiliumNetworkPolicy" },
  "cert-manager": { "cert-manager.io/v1": "Certificate ClusterIssuer Issuer" },
  "mariadb-operator-crds": { "k8s.mariadb.com/v1alpha1": "Database Grant MariaDB User" },
  "external-secrets": { "external-secrets.io/v1": "ClusterSecretStore ExternalSecret" },
  "sealed-secrets": { "bitnami.com/v1alpha1": "SealedSecret" },
  "secrets-store-csi-driver": { "secrets-store.csi.x-k8s.io/v1": "SecretProviderClass" },
  "cloudnative-pg": { "postgresql.cnpg.io/v1": "Cluster Database ScheduledBackup" },
  "prometheus-operator-crds": {
    "monitoring.coreos.com/v1": "PodMonitor Probe Prometheus PrometheusRule ServiceMonitor",
  },
  flux2: {
    "source.toolkit.fluxcd.io/v1": "GitRepository",
    "kustomize.toolkit.fluxcd.io/v1": "Kustomization",
  },
};

/** What a cluster with these charts serves, as Helm writes it: `apps/v1` and `apps/v1/Deployment`. */
export const apiVersionsWith = (charts: ReadonlySet<string>): readonly string[] =>
  [ofKubernetes, ...[...charts].map((chart) => kindsOfCharts[chart] ?? {})]
    .flatMap((kindsByVersion) => Object.entries(kindsByVersion))
    .flatMap(([version, kinds]) => [
      version,
      ...kinds.split(" ").map((kind) => `${version}/${kind}`),
    ]);
