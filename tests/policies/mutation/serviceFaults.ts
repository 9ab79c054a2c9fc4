import { deployment, release } from "./additions";
import {
  absent,
  added,
  all,
  type Mutation,
  ofChart,
  ofType,
  property,
  valueAt,
  type Where,
  without,
} from "./mutants";

/** The redirect to HTTPS serves no page. */
const servingRoute: Where = (subject) =>
  ofType("HTTPRoute")(subject) && !subject.name.endsWith("-https-redirect");

const cilium = ofChart("cilium");
const external = ofChart("external-dns");
const values = (key: string) => ["values", key] as const;
const configMaps = ofType("ConfigMap");
const nameServers: typeof configMaps = (subject) =>
  configMaps(subject) && valueAt(subject.inputs, ["data", "pdns.conf"]) !== undefined;
const rewritten = (from: string, to: string): Mutation =>
  property(nameServers, ["data", "pdns.conf"], (text: string) => text.replace(from, to));
const object = (type: string, spec: object, metadata: object = {}) => ({
  type: `kubernetes:${type}`,
  name: "more",
  inputs: {
    apiVersion: type.split(":")[0] ?? "",
    kind: type.split(":")[1] ?? "",
    metadata: { name: "more", namespace: "apps", ...metadata },
    spec,
  },
});

const weightedRoute = (...weights: readonly number[]) =>
  object("gateway.networking.k8s.io/v1:HTTPRoute", {
    rules: [{ backendRefs: weights.map((weight) => ({ name: "web", port: 80, weight })) }],
  });

/** Faults of the network, DNS, certificates and secrets. */
export const serviceFaults: Readonly<Record<string, Mutation>> = {
  "bitnami-is-absent": all(
    added(release("oci://registry-1.docker.io/bitnamicharts/mariadb-galera")),
    added(deployment("apps", {}, { image: "docker.io/bitnami/redis:7.2.4" })),
  ),
  "rejected-networks-are-absent": all(
    added(release("kube-vip")),
    added(deployment("apps", {}, { image: "ghcr.io/kube-vip/kube-vip:v1.0.0" })),
  ),
  "rejected-storage-is-absent": all(added(release("longhorn")), added(release("rook-ceph"))),
  "certificates-come-from-one-authority": all(
    property(ofType("ClusterIssuer"), ["spec", "acme", "server"], "https://acme.example.org"),
  ),
  "cilium-is-not-managed-by-flux": added(
    object("helm.toolkit.fluxcd.io/v2:HelmRelease", { chart: { spec: { chart: "cilium" } } }),
  ),
  "cilium-tunnels-with-vxlan": all(
    property(cilium, values("routingMode"), "native"),
    property(cilium, values("tunnelProtocol"), "geneve"),
    property(cilium, values("kubeProxyReplacement"), false),
    property(cilium, values("autoDirectNodeRoutes"), true),
  ),
  "cilium-version-is-supported": all(
    property(cilium, ["version"], "1.20.0"),
    property(cilium, ["version"], "1.16.5"),
  ),
  "metadata-service-is-denied": all(
    without(ofType("CiliumClusterwideNetworkPolicy")),
    property(ofType("CiliumClusterwideNetworkPolicy"), ["spec", "egressDeny"], []),
  ),
  "traffic-is-encrypted-once": property(cilium, ["values", "encryption", "enabled"], true),
  "name-servers-own-no-database": all(
    rewritten("launch=gmysql", "launch=gsqlite3"),
    rewritten("launch=gmysql", "launch=bind"),
  ),
  "zones-are-not-transferred": all(
    rewritten("disable-axfr=yes", "disable-axfr=no"),
    property(ofType("ClusterZone"), ["spec", "kind"], "Master"),
  ),
  "records-come-from-routes": all(
    property(external, values("sources"), ["service"]),
    property(external, values("policy"), "anything"),
    property(external, values("registry"), "noop"),
    property(external, values("txtOwnerId"), absent),
    property(external, values("domainFilters"), []),
  ),
  "routes-have-no-other-records": all(
    added(
      object("dns.cav.enablers.ob/v1alpha2:ClusterRRset", {
        name: "ai.example.org.",
        type: "CNAME",
        records: ["other.example.net."],
      }),
    ),
  ),
  "published-names-have-certificates": all(
    property(ofType("Gateway"), ["metadata", "annotations"], {}),
    added(object("networking.k8s.io/v1:Ingress", { rules: [{ host: "a.example.org" }] })),
    property(servingRoute, ["spec", "parentRefs", "*", "sectionName"], absent),
    property(servingRoute, ["spec", "parentRefs", "*", "sectionName"], "http"),
    property(servingRoute, ["spec", "hostnames"], ["other.example.org"]),
  ),
  "home-applications-stay-in-the-lan": all(
    ...[
      object("gateway.networking.k8s.io/v1:HTTPRoute", {}),
      object("cilium.io/v2:CiliumNetworkPolicy", { ingress: [{ fromEntities: ["world"] }] }),
      object("core/v1:Service", { type: "NodePort" }),
    ].map((opening) =>
      added(
        { type: "hybrid:app:App", name: "more", inputs: { app: "apps", access: "home" } },
        opening,
      ),
    ),
  ),
  "load-balancers-are-served": all(
    property(ofType("Service"), ["spec", "type"], "LoadBalancer"),
    added(release("nextcloud", { service: { type: "LoadBalancer" } })),
  ),
  "ingresses-are-served": all(
    added(object("networking.k8s.io/v1:Ingress", { rules: [{ host: "a.example.org" }] })),
    added(release("nextcloud", { ingress: { enabled: true } })),
  ),
  "routes-can-be-loaded": added(weightedRoute(0, 0)),
  "routes-stay-loadable": added(weightedRoute(1, 0, 0)),
  "nodes-reach-host-ports": added(
    deployment("apps", {}, { ports: [{ containerPort: 80, hostPort: 80 }] }),
  ),
  "zones-are-proved-by-dns": property(
    ofType("ClusterIssuer"),
    ["spec", "acme", "solvers"],
    [{ http01: {} }],
  ),
  "external-secrets-are-refreshed-as-agreed": all(
    property(ofType("ExternalSecret"), ["spec", "refreshInterval"], "1h"),
    added(
      object(
        "external-secrets.io/v1:ExternalSecret",
        { refreshInterval: "8760h" },
        { namespace: "inference" },
      ),
    ),
  ),
  "secrets-come-from-components": added({
    type: "kubernetes:core/v1:Secret",
    name: "more",
    // platform/stages/custom.ts contains this text.
    inputs: { metadata: { name: "more" }, stringData: { password: "hetzner" } },
  }),
  "credentials-are-not-literals": all(
    property(
      ofType("ConfigMap", "hybrid-inference-proxy"),
      ["data", "keys.js"],
      (script: unknown) => `${String(script)}\nconst apiKey = 'abcdef0123456789';`,
    ),
    property(nameServers, ["data", "password"], "correct-horse-battery"),
    added(deployment("apps", {}, { env: [{ name: "API_TOKEN", value: "abcdef0123456789" }] })),
  ),
  "model-server-is-behind-its-proxy": all(
    property(
      ofType("Deployment", "hybrid-inference-server"),
      ["spec", "template", "spec", "containers", "0", "env", "0", "value"],
      "0.0.0.0:11434",
    ),
    property(
      ofType("Service", "hybrid-inference-service"),
      ["spec", "ports", "*", "targetPort"],
      11434,
    ),
    added(deployment("inference", {}, { image: "docker.io/ollama/ollama:0.12.0" })),
    added(
      object("networking.k8s.io/v1:Ingress", {
        defaultBackend: { service: { name: "more", port: { number: 11434 } } },
      }),
    ),
  ),
};
