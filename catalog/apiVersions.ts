/* A chart can ask which kinds the cluster serves, and creates other objects for each answer. */

type KindsByVersion = Readonly<Record<string, string>>;

/** Without a cluster, Helm knows the versions of Kubernetes, but none of their kinds. */
const ofKubernetes: KindsByVersion = {
  v1: "ConfigMap Endpoints LimitRange Namespace Node PersistentVolume PersistentVolumeClaim Pod PodTemplate ReplicationController ResourceQuota Secret Service ServiceAccount",
  "admissionregistration.k8s.io/v1":
    "MutatingWebhookConfiguration ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration",
  "apiextensions.k8s.io/v1": "CustomResourceDefinition",
  "apiregistration.k8s.io/v1": "APIService",
  "apps/v1": "ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet",
  "autoscaling/v1": "HorizontalPodAutoscaler",
  "autoscaling/v2": "HorizontalPodAutoscaler",
  "batch/v1": "CronJob Job",
  "certificates.k8s.io/v1": "CertificateSigningRequest",
  "coordination.k8s.io/v1": "Lease",
  "discovery.k8s.io/v1": "EndpointSlice",
  "flowcontrol.apiserver.k8s.io/v1": "FlowSchema PriorityLevelConfiguration",
  "networking.k8s.io/v1": "Ingress IngressClass NetworkPolicy",
  "node.k8s.io/v1": "RuntimeClass",
  "policy/v1": "PodDisruptionBudget",
  "rbac.authorization.k8s.io/v1": "ClusterRole ClusterRoleBinding Role RoleBinding",
  "scheduling.k8s.io/v1": "PriorityClass",
  "storage.k8s.io/v1": "CSIDriver CSINode CSIStorageCapacity StorageClass VolumeAttachment",
};

/** By the name of a chart of the platform, the kinds that it defines for the objects of others. */
export const kindsOfCharts: Readonly<Record<string, KindsByVersion>> = {
  "gateway-api-crds": {
    "gateway.networking.k8s.io/v1":
      "BackendTLSPolicy Gateway GatewayClass GRPCRoute HTTPRoute ReferenceGrant TCPRoute TLSRoute UDPRoute",
    "gateway.networking.k8s.io/v1beta1": "Gateway GatewayClass HTTPRoute ReferenceGrant",
  },
  cilium: {
    "cilium.io/v2":
      "CiliumCIDRGroup CiliumClusterwideNetworkPolicy CiliumEndpoint CiliumIdentity CiliumLoadBalancerIPPool CiliumNetworkPolicy CiliumNode CiliumNodeConfig",
    "cilium.io/v2alpha1": "CiliumGatewayClassConfig CiliumL2AnnouncementPolicy",
  },
  "cert-manager": {
    "cert-manager.io/v1": "Certificate CertificateRequest ClusterIssuer Issuer",
    "acme.cert-manager.io/v1": "Challenge Order",
  },
  "mariadb-operator-crds": {
    "k8s.mariadb.com/v1alpha1":
      "Backup Connection Database ExternalMariaDB Grant MariaDB MaxScale PhysicalBackup PointInTimeRecovery Restore SqlJob User",
  },
  "powerdns-operator": { "dns.cav.enablers.ob/v1alpha2": "ClusterRRset ClusterZone RRset Zone" },
  "external-dns": { "externaldns.k8s.io/v1alpha1": "DNSEndpoint" },
  "external-secrets": {
    "external-secrets.io/v1": "ClusterExternalSecret ClusterSecretStore ExternalSecret SecretStore",
    "external-secrets.io/v1alpha1": "ClusterPushSecret PushSecret",
    "generators.external-secrets.io/v1alpha1": "ClusterGenerator Password UUID VaultDynamicSecret",
  },
  "sealed-secrets": { "bitnami.com/v1alpha1": "SealedSecret" },
  "secrets-store-csi-driver": {
    "secrets-store.csi.x-k8s.io/v1": "SecretProviderClass SecretProviderClassPodStatus",
  },
  "cloudnative-pg": {
    "postgresql.cnpg.io/v1":
      "Backup Cluster ClusterImageCatalog Database DatabaseRole ImageCatalog Pooler Publication ScheduledBackup Subscription",
  },
  "plugin-barman-cloud": { "barmancloud.cnpg.io/v1": "ObjectStore" },
  "prometheus-operator-crds": {
    "monitoring.coreos.com/v1":
      "Alertmanager PodMonitor Probe Prometheus PrometheusRule ServiceMonitor ThanosRuler",
    "monitoring.coreos.com/v1alpha1": "AlertmanagerConfig PrometheusAgent ScrapeConfig",
  },
  flux2: {
    "source.toolkit.fluxcd.io/v1": "Bucket GitRepository HelmChart HelmRepository OCIRepository",
    "kustomize.toolkit.fluxcd.io/v1": "Kustomization",
    "helm.toolkit.fluxcd.io/v2": "HelmRelease",
  },
  crossplane: {
    "pkg.crossplane.io/v1": "Configuration Function Provider",
    "pkg.crossplane.io/v1beta1": "DeploymentRuntimeConfig",
    "apiextensions.crossplane.io/v1": "CompositeResourceDefinition Composition",
    "apiextensions.crossplane.io/v1alpha1": "ManagedResourceActivationPolicy",
    "apiextensions.crossplane.io/v2": "CompositeResourceDefinition",
  },
  "knative-operator": {
    "operator.knative.dev/v1beta1": "KnativeEventing KnativeServing",
    "serving.knative.dev/v1": "Configuration Revision Route Service",
    "serving.knative.dev/v1beta1": "DomainMapping",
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
