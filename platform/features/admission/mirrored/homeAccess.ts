import { privateRanges } from "../../../../base/specialNetworks";
import {
  homeHostnames,
  homeNamespace,
  isHomeOnly,
} from "../../../../config/model/network/appAccess";
import type { CoreSettings } from "../../../../config/sections/settings";
import { cel } from "../../../../base/kubernetes/admissionPolicy";
import { finding, findingsOf, type Parts, type Rule } from "../rule";
import { ingressResources, routeResources } from "./pods";

const isPublic = (source: string): string => `!${cel(privateRanges)}.exists(range, isCIDR(${source})
  ? cidr(range).containsCIDR(string(${source})) : isIP(${source}) && cidr(range).containsIP(string(${source})))`;

function serviceFindings({ spec }: Parts): string {
  const addresses = `${spec}.?externalIPs.orValue([])`;
  return [
    finding(`${spec}.type in ['NodePort', 'LoadBalancer']`, `'has the type ' + ${spec}.type`),
    `${addresses}.map(one, ${isPublic("one")}, 'listens on ' + one)`,
    finding(
      `${addresses}.size() > 0 && ${spec}.?externalTrafficPolicy.orValue('') != 'Local'`,
      "'hides the addresses of its clients'",
    ),
  ].join(" + ");
}

/** `ingress` is the Gateway. Ports without a source are open to all. */
const ingressFindings = `${finding("has(rule.toPorts) && !rule.exists(key, key.startsWith('from'))", "'admits all'")}
  + rule.?fromEntities.orValue([]).map(one, one.matches('^(all|cluster|ingress|world(-ipv[46])?)$'), 'admits ' + one)
  + (rule.?fromCIDR.orValue([]) + rule.?fromCIDRSet.orValue([]).map(one, has(one.cidr), one.cidr))
    .map(one, ${isPublic("one")}, 'admits ' + one)`;

const policyFindings = ({ object, spec }: Parts): string =>
  findingsOf(
    `([${spec}] + ${object}.?specs.orValue([]))`,
    "policy",
    findingsOf("policy.?ingress.orValue([])", "rule", ingressFindings),
  );

/** None without an application with `access: home`. */
export function homeAccessRules({ apps }: CoreSettings): readonly Rule[] {
  const names = apps.filter(isHomeOnly).map(({ name }) => name);
  if (names.length === 0) return [];
  const namespaces = cel([homeNamespace, ...names]);
  const routeFindings = ({ spec }: Parts): string => `
    ${namespaces}.map(one, one == request.namespace || ${spec}.?rules.orValue([])
      .exists(rule, rule.?backendRefs.orValue([]).exists(b, b.?namespace.orValue('') == one)), 'publishes namespace ' + one)
    + dyn(${cel(homeHostnames(apps))}).map(one, one in ${spec}.?hostnames.orValue([])
      || ${spec}.?rules.orValue([]).exists(rule, rule.?host.orValue('') == one), 'publishes ' + one)`;
  return [
    {
      name: "home-applications-stay-in-the-lan",
      resources: [
        routeResources,
        ingressResources,
        { group: "", resources: ["services"] },
        { group: "cilium.io", resources: ["ciliumnetworkpolicies"] },
      ],
      findings: (parts) => [
        `(!(request.kind.kind in ['Service', 'CiliumNetworkPolicy']) ? ${routeFindings(parts)}
          : !(request.namespace in ${namespaces}) ? []
          : request.kind.kind == 'Service' ? ${serviceFindings(parts)} : ${policyFindings(parts)})`,
      ],
      fix: "remove this access, or remove access: home from the application.",
    },
  ];
}
