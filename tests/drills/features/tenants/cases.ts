import { type Json, type JsonObject, mergeJson } from "../../../../base/json";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";

/* What alice tries in her namespace. */

export const namespace = "tenant-alice";

export function object(type: string, rest: JsonObject = {}, name = "case"): ApiObject {
  const [apiVersion = "", kind = ""] = type.includes(" ") ? type.split(" ") : ["v1", type];
  return mergeJson({ apiVersion, kind, metadata: { name, namespace } }, rest) as ApiObject;
}

const container = { name: "web", image: "registry.example.org/web:1.0.0" };
const labels = { app: "case" };

export const pod = (spec: JsonObject = {}, metadata: JsonObject = {}): ApiObject =>
  object("Pod", { metadata, spec: { containers: [container], ...spec } });
const withContainer = (fields: JsonObject): JsonObject => ({
  containers: [{ ...container, ...fields }],
});
const template = (spec: JsonObject = {}, metadata: JsonObject = {}): JsonObject => ({
  metadata: { labels, ...metadata },
  spec: { containers: [container], ...spec },
});
const workload = (kind: string, spec: JsonObject): ApiObject =>
  object(`apps/v1 ${kind}`, {
    spec: { selector: { matchLabels: labels }, template: template(), ...spec },
  });
const cronJob = (spec: JsonObject, metadata?: JsonObject): ApiObject =>
  object("batch/v1 CronJob", {
    spec: {
      schedule: "0 4 * * *",
      jobTemplate: { spec: { template: template({ restartPolicy: "Never", ...spec }, metadata) } },
    },
  });
const service = (spec: JsonObject, metadata: JsonObject = {}): ApiObject =>
  object("Service", { metadata, spec: { ports: [{ port: 80 }], ...spec } });
const claimSpec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
export const claim = (spec: JsonObject = {}, metadata: JsonObject = {}): ApiObject =>
  object("PersistentVolumeClaim", { metadata, spec: { ...claimSpec, ...spec } });
export const route = (spec: JsonObject, metadata: JsonObject = {}): ApiObject =>
  object("gateway.networking.k8s.io/v1 HTTPRoute", {
    metadata,
    spec: { hostnames: ["a.alice.example.org"], ...spec },
  });
const filter = (type: string, field: string, value: Json): ApiObject =>
  route({ rules: [{ filters: [{ type, [field]: value }] }] });
const header = (name: string, value: string): ApiObject =>
  filter("RequestHeaderModifier", "requestHeaderModifier", { set: [{ name, value }] });
const backend = (fields: JsonObject): ApiObject =>
  route({ rules: [{ backendRefs: [{ name: "web", port: 80, ...fields }] }] });
const annotated = (key: string, value = "true"): JsonObject => ({ annotations: { [key]: value } });
const repels = (term: JsonObject): JsonObject => ({
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: "kubernetes.io/hostname", labelSelector: {}, ...term },
      ],
    },
  },
});
const sealed = (rest: JsonObject): ApiObject => object("bitnami.com/v1alpha1 SealedSecret", rest);
const clusterWide = annotated("sealedsecrets.bitnami.com/cluster-wide");

export const accepted: Readonly<Record<string, ApiObject>> = {
  "a pod with an init container and some security settings": pod({
    securityContext: { runAsUser: 1_000 },
    initContainers: [
      {
        ...container,
        name: "first",
        securityContext: { capabilities: { add: ["NET_BIND_SERVICE"] } },
      },
    ],
  }),
  "a pod that avoids her own pods": pod(repels({})),
  "a StatefulSet with a volume": workload("StatefulSet", {
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimSpec }],
  }),
  "a Deployment with its own security settings and memory": workload("Deployment", {
    template: template({
      volumes: [{ name: "a", emptyDir: {} }],
      ...withContainer({
        securityContext: {
          runAsUser: 1_000,
          capabilities: { drop: ["ALL"], add: ["NET_BIND_SERVICE"] },
        },
        resources: { requests: { memory: "4Gi", cpu: 1 }, limits: { memory: "8Gi", cpu: 2 } },
      }),
    }),
  }),
  "a CronJob in a sandbox": cronJob({ runtimeClassName: "gvisor" }),
  "a claim without a class": claim(),
  "a Secret": object("Secret", { stringData: { key: "x" } }),
  "a SealedSecret": sealed({ spec: { encryptedData: { key: "x" } } }),
  "a ConfigMap with annotations of Helm": object("ConfigMap", {
    metadata: annotated("meta.helm.sh/release-name"),
  }),
  "a route for her whole domain": route({ hostnames: ["*.alice.example.org"] }),
  "a route that sets a header": header("X-Frame-Options", "DENY"),
  "a route that rewrites a path": filter("URLRewrite", "urlRewrite", {
    path: { type: "ReplaceFullPath", replaceFullPath: "/a" },
  }),
};

const ofPod = (spec: JsonObject) =>
  [workload("Deployment", { template: template(spec) }), pod(spec)] as const;
const ofResources = (resources: JsonObject) => ofPod(withContainer({ resources }));
const ofClaim = (spec: JsonObject) =>
  [
    workload("StatefulSet", {
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: { ...claimSpec, ...spec } }],
    }),
    claim(spec),
  ] as const;
const escalates = withContainer({ securityContext: { allowPrivilegeEscalation: true } });

/** By a part of its warning: a workload that is accepted, and its pod or claim, which is refused. */
export const withoutPods: Readonly<Record<string, readonly [ApiObject, ApiObject]>> = {
  "cannot run as root": ofPod({ securityContext: { runAsUser: 0 } }),
  "allowPrivilegeEscalation is true": [cronJob(escalates), pod(escalates)],
  "can add only": ofPod(withContainer({ securityContext: { capabilities: { add: ["CHOWN"] } } })),
  "forbidden type": ofPod({
    volumes: [{ name: "a", nfs: { server: "nas.example.org", path: "/" } }],
  }),
  "default limit of 256Mi": ofResources({ requests: { memory: "512Mi" } }),
  "default limit of 512Mi": ofResources({ requests: { "ephemeral-storage": "1Gi" } }),
  "requests of memory exceed the quota of 4Gi": ofResources({ limits: { memory: "5Gi" } }),
  "requests of cpu exceed the quota of 1": ofResources({ requests: { cpu: 2 } }),
  "limits of memory exceed": ofResources({
    requests: { memory: "1Gi" },
    limits: { memory: "9Gi" },
  }),
  "of the class proxmox": ofClaim({ storageClassName: "standard" }),
  "claims exceed the quota of 20Gi": ofClaim({ resources: { requests: { storage: "21Gi" } } }),
};

const byRole = "cannot patch resource";
const reserved = "this label or annotation belongs to the platform";
const foreignName = "hostnames: expected at least one, and only *.alice.example.org";

const kindsOutsideTheRole = [
  "networking.k8s.io/v1 NetworkPolicy",
  "networking.k8s.io/v1 Ingress",
  "cilium.io/v2 CiliumNetworkPolicy",
  "policy/v1 PodDisruptionBudget",
  "apps/v1 DaemonSet",
  "discovery.k8s.io/v1 EndpointSlice",
  "Endpoints",
  "ResourceQuota",
  "LimitRange",
  "rbac.authorization.k8s.io/v1 RoleBinding",
  "gateway.networking.k8s.io/v1 Gateway",
  "gateway.networking.k8s.io/v1 ReferenceGrant",
  "cert-manager.io/v1 Certificate",
  "cert-manager.io/v1 Issuer",
  "external-secrets.io/v1 ExternalSecret",
  "external-secrets.io/v1alpha1 PushSecret",
];

/** Each object with a part of its refusal. None also breaks a rule of `hybrid:admission`, which could answer first. */
export const refused: Readonly<Record<string, readonly [ApiObject, string]>> = {
  ...Object.fromEntries(
    kindsOutsideTheRole.map((type) => [`the kind ${type}`, [object(type), byRole]]),
  ),
  "a label of her namespace": [
    object(
      "Namespace",
      { metadata: { labels: { "hybrid.cluster/reads-secrets": "true" } } },
      namespace,
    ),
    byRole,
  ],
  "a pod in bob's namespace": [pod({}, { namespace: "tenant-bob" }), byRole],

  "a node": [pod({ nodeName: "vps" }), "nodeName:"],
  "a node, in a Deployment": [
    workload("Deployment", { template: template({ nodeName: "vps" }) }),
    "nodeName:",
  ],
  "the other site": [
    pod({ nodeSelector: { "hybrid.cluster/site": "vps" } }),
    "expected the site home",
  ],
  "a critical priority": [pod({ priorityClassName: "system-node-critical" }), "priorityClassName:"],
  "a toleration of all taints": [pod({ tolerations: [{ operator: "Exists" }] }), "tolerations:"],
  "a toleration, in a CronJob": [
    cronJob({ tolerations: [{ key: "gpu", operator: "Exists", effect: "NoExecute" }] }),
    "tolerations:",
  ],
  "a pod that repels all others": [pod(repels({ namespaceSelector: {} })), "affinity:"],
  "a pod that repels Vault": [pod(repels({ namespaces: ["vault"] })), "affinity:"],
  "a device": [
    pod(withContainer({ resources: { limits: { "example.org/device": "1" } } })),
    "no GPU",
  ],
  "another runtime": [cronJob({ runtimeClassName: "other" }), "no GPU"],
  "a CSI driver": [
    pod({ volumes: [{ name: "a", csi: { driver: "secrets-store.csi.k8s.io" } }] }),
    "volumes:",
  ],
  "an ephemeral volume": [
    pod({ volumes: [{ name: "a", ephemeral: { volumeClaimTemplate: { spec: claimSpec } } }] }),
    "volumes:",
  ],
  "an NFS export": [
    pod({ volumes: [{ name: "a", nfs: { server: "nas.example.org", path: "/" } }] }),
    "violates PodSecurity",
  ],
  "a path of the node": [
    pod({ volumes: [{ name: "a", hostPath: { path: "/" } }] }),
    "violates PodSecurity",
  ],
  root: [pod({ securityContext: { runAsUser: 0 } }), "violates PodSecurity"],
  "a day to stop": [
    pod({ terminationGracePeriodSeconds: 86_400 }),
    "terminationGracePeriodSeconds:",
  ],
  "a finalizer": [pod({}, { finalizers: ["example.org/stay"] }), "finalizers:"],
  "a finalizer, in a CronJob": [cronJob({}, { finalizers: ["example.org/stay"] }), "finalizers:"],
  "another's identity in Cilium": [
    pod({}, { labels: { "io.kubernetes.pod.namespace": "vault" } }),
    reserved,
  ],
  "too much memory": [
    pod(withContainer({ resources: { limits: { memory: "9Gi" } } })),
    "exceeded quota",
  ],
  "too much disk": [
    pod(withContainer({ resources: { limits: { "ephemeral-storage": "50Gi" } } })),
    "exceeded quota",
  ],

  "the shared export": [
    claim({ storageClassName: "shared" }),
    "storageClassName: expected proxmox",
  ],
  "another datastore": [
    claim({ storageClassName: "proxmox-fast" }),
    "storageClassName: expected proxmox",
  ],
  "a class by annotation": [
    claim({}, annotated("volume.beta.kubernetes.io/storage-class", "shared")),
    reserved,
  ],
  "a class by annotation, in a StatefulSet": [
    workload("StatefulSet", {
      volumeClaimTemplates: [
        {
          metadata: {
            name: "data",
            ...annotated("volume.beta.kubernetes.io/storage-class", "shared"),
          },
          spec: claimSpec,
        },
      ],
    }),
    reserved,
  ],
  "an existing volume": [claim({ volumeName: "of-the-owner" }), "a new, empty volume"],
  "too much storage": [claim({ resources: { requests: { storage: "21Gi" } } }), "exceeded quota"],

  externalIPs: [service({ externalIPs: ["192.0.2.1"] }), "externalIPs:"],
  ExternalName: [
    service({ type: "ExternalName", externalName: "vault.vault.svc" }),
    "ExternalName could",
  ],
  "a port of the nodes": [service({ type: "NodePort" }), "use ClusterIP"],
  "a load balancer": [
    service({ type: "LoadBalancer", allocateLoadBalancerNodePorts: false }),
    "use ClusterIP",
  ],
  "an annotation of Cilium": [service({}, annotated("service.cilium.io/global")), reserved],

  "bob's host name": [route({ hostnames: ["bob.example.org"] }), foreignName],
  "the owner's host name beside hers": [
    route({ hostnames: ["a.alice.example.org", "www.example.org"] }),
    foreignName,
  ],
  "a name that only ends like her domain": [
    route({ hostnames: ["a.malice.example.org"] }),
    foreignName,
  ],
  "a name that her certificate lacks": [
    route({ hostnames: ["a.b.alice.example.org"] }),
    foreignName,
  ],
  "the whole zone": [route({ hostnames: ["*.example.org"] }), foreignName],
  "a route without host names": [route({ hostnames: [] }), foreignName],
  "a record by annotation": [
    route({}, annotated("external-dns.kubernetes.io/hostname", "www.example.org")),
    reserved,
  ],
  "another's Service": [backend({ namespace: "vault" }), "backendRefs:"],
  "another kind of backend": [
    backend({ group: "multicluster.x-k8s.io", kind: "ServiceImport" }),
    "backendRefs:",
  ],
  "a filter of a backend": [
    backend({ filters: [{ type: "URLRewrite", urlRewrite: { hostname: "a.svc" } }] }),
    "backendRefs:",
  ],
  "a mirror": [
    filter("RequestMirror", "requestMirror", { backendRef: { name: "a", port: 80 } }),
    "filters:",
  ],
  "a rewritten host": [
    filter("URLRewrite", "urlRewrite", { hostname: "private.tenant-bob.svc" }),
    "filters:",
  ],
  "the header Host": [header("hOst", "private.tenant-bob.svc"), "filters:"],
  "a variable of Envoy": [header("X-A", "%ENVIRONMENT(HOME)%"), "without a percent sign"],
  "a regular expression": [
    route({ rules: [{ matches: [{ path: { type: "RegularExpression", value: "(" } }] }] }),
    "no RegularExpression",
  ],

  "a token that never expires": [
    object("Secret", {
      type: "kubernetes.io/service-account-token",
      metadata: annotated("kubernetes.io/service-account.name", "default"),
    }),
    "never expires",
  ],
  "the owner's cluster-wide SealedSecret": [sealed({ metadata: clusterWide }), reserved],
  "the same, by its template": [
    sealed({ spec: { template: { metadata: clusterWide } } }),
    reserved,
  ],
  "a name of the platform": [object("ConfigMap", {}, "hybrid-git"), "belongs to the platform"],
  "the agent's ServiceAccount": [
    object("ServiceAccount", { metadata: { labels } }, "hybrid-gitlab-agent"),
    "belongs to the platform",
  ],
};
