import { privateRanges } from "../../../base/specialNetworks";
import { homeNamespace } from "../../../config/model/network/appAccess";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { formatJson, toStrings, valueAt } from "../../../base/values";
import { programRule } from "../../engine/rule";
import { checkEach } from "../../engine/unknown";
import { isWithin } from "../../read/addresses";
import { eachObject, type KubernetesObject } from "../../read/kubernetesObjects";
import { listAt } from "../../../base/lists";

/** The namespaces and host names that only the LAN may reach. */
interface Home {
  readonly namespaces: readonly string[];
  readonly hostnames: readonly string[];
}

/** What an object does, and what it should do. */
type Fault = readonly [actual: string, expected: string];

const isPublic = (source: string): boolean =>
  !privateRanges.some((range) => isWithin(source, range));

/** Also for an Ingress, whose backends are in its own namespace. */
function routeFaults({ object, namespace }: KubernetesObject, home: Home): readonly Fault[] {
  const rules = listAt(object, "spec", "rules");
  const backends = rules.flatMap((rule) => listAt(rule, "backendRefs"));
  const namespaces = [
    namespace,
    ...toStrings(backends.map((backend) => valueAt(backend, "namespace"))),
  ];
  const hostnames = toStrings([
    ...listAt(object, "spec", "hostnames"),
    ...rules.map((rule) => valueAt(rule, "host")),
  ]);
  const actual = [
    ...home.namespaces
      .filter((name) => namespaces.includes(name))
      .map((name) => `namespace ${name}`),
    ...home.hostnames.filter((hostname) => hostnames.includes(hostname)),
  ];
  if (actual.length === 0) return [];
  return [[`publishes ${actual.join(" and ")}`, "no route to an application with `access: home`"]];
}

function serviceFaults({ object }: KubernetesObject): readonly Fault[] {
  const type = valueAt(object, "spec", "type");
  if (type === "NodePort" || type === "LoadBalancer") {
    return [[`has the type ${type}`, "ClusterIP"]];
  }
  const addresses = toStrings(listAt(object, "spec", "externalIPs"));
  if (addresses.some(isPublic)) {
    return [[`listens on ${addresses.filter(isPublic).join(", ")}`, "addresses of home nodes"]];
  }
  if (addresses.length === 0 || valueAt(object, "spec", "externalTrafficPolicy") === "Local") {
    return [];
  }
  return [["hides the addresses of its clients", "externalTrafficPolicy Local"]];
}

/** `ingress` is the Gateway. */
const publicEntities = /^(all|ingress|world(-ipv[46])?)$/;

function policyFaults({ object, namespace }: KubernetesObject): readonly Fault[] {
  const specs = [valueAt(object, "spec"), ...listAt(object, "specs")];
  const sources = specs.flatMap((spec) => {
    // The resolver serves no application's data.
    const isOfResolver =
      namespace === homeNamespace &&
      valueAt(spec, "endpointSelector", "matchLabels", "app.kubernetes.io/name") ===
        "home-resolver";
    return listAt(spec, "ingress").flatMap((rule) => {
      const hasSource = Object.keys(rule ?? {}).some((key) => key.startsWith("from"));
      const entities = toStrings(listAt(rule, "fromEntities"));
      const sets = listAt(rule, "fromCIDRSet").map((set) => valueAt(set, "cidr"));
      return [
        // Ports without a source are open to all.
        ...(!hasSource && listAt(rule, "toPorts").length > 0 ? ["all"] : []),
        ...entities.filter(
          (entity) => publicEntities.test(entity) || (entity === "cluster" && !isOfResolver),
        ),
        ...toStrings([...listAt(rule, "fromCIDR"), ...sets]).filter(isPublic),
      ];
    });
  });
  if (sources.length === 0) return [];
  return [[`admits ${formatJson(sources)}`, "only private networks and selected pods"]];
}

function faultsOf(manifest: KubernetesObject, home: Home): readonly Fault[] {
  const { kind, group } = manifest;
  const isRoute = group === "gateway.networking.k8s.io" && kind.endsWith("Route");
  if (isRoute || kind === "Ingress") return routeFaults(manifest, home);
  const read = { Service: serviceFaults, CiliumNetworkPolicy: policyFaults }[kind];
  return read !== undefined && home.namespaces.includes(manifest.namespace) ? read(manifest) : [];
}

/** Such an application often has no login of its own. */
export const homeApplicationsStayInTheLan = programRule(
  {
    name: "home-applications-stay-in-the-lan",
    description:
      "No route, Service or Cilium policy exposes the home proxy, or an application with `access: home`, outside the LAN.",
    severity: "critical",
    remediationSteps: "remove this access, or remove `access: home` from the application.",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    const apps = inputs.filter(
      ({ type, props }) => type === resourceType.app && props["access"] === "home",
    );
    if (apps.length === 0) return;
    const home = {
      namespaces: [homeNamespace, ...toStrings(apps.map(({ props }) => valueAt(props, "app")))],
      hostnames: apps.flatMap(({ props }) => toStrings(props["hostnames"])),
    };
    checkEach(inputs, (resource) => {
      eachObject(resource, (manifest) => {
        for (const [actual, expected] of faultsOf(manifest, home)) {
          report({ subject: manifest.subject, actual, expected, urn: resource.urn });
        }
      });
    });
  },
);
