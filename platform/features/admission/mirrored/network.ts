import { httpListener, terminatesTls } from "../../../../config/model/network/gatewayListeners";
import type { CoreSettings } from "../../../../config/sections/settings";
import { cel } from "../../../../base/kubernetes/admissionPolicy";
import { finding, inTenantNamespace, type Parts, type Rule } from "../rule";
import { ingressResources } from "./pods";

const ciliumName = cel("(?i)(^|[/.-])cilium($|[/.-])");

const ciliumByFlux: Rule = {
  name: "cilium-is-not-managed-by-flux",
  resources: ["helm", "kustomize", "source"].map((part) => ({
    group: `${part}.toolkit.fluxcd.io`,
    resources: ["*"],
  })),
  findings: ({ object, spec }) => [
    finding(
      `[${object}.metadata.?name, ${spec}.?chartRef.?name, ${spec}.?releaseName, ${spec}.?url, ${spec}.?path,
        request.kind.kind == 'HelmRelease' ? ${spec}.?chart.?spec.?chart : optional.none()]
        .exists(place, place.orValue('').matches(${ciliumName}))`,
      "'manages Cilium'",
    ),
  ],
  fix: "change Cilium in hybrid:helmValues.",
};

const nativeZones: Rule = {
  name: "zones-are-not-transferred",
  resources: [{ group: "dns.cav.enablers.ob", resources: ["zones", "clusterzones"] }],
  findings: ({ spec }) => [
    finding(`${spec}.?kind.orValue('') != 'Native'`, "'the zone would be transferred'"),
  ],
  fix: "set spec.kind: Native.",
};

const isRedirect = ({ spec }: Parts): string => `${spec}.?rules.orValue([]).size() > 0
  && ${spec}.rules.all(rule, rule.?filters.orValue([]).exists(f, f.?requestRedirect.?scheme.orValue('') == 'https'))`;

/** The plain listener of the shared Gateway accepts no route of a tenant. */
const isPlainRoute = (parts: Parts): string => `!${inTenantNamespace} && !(${isRedirect(parts)})
  && ${parts.spec}.?parentRefs.orValue([]).exists(parent, parent.name == 'shared' && parent.?namespace.orValue('') == 'gateway'
    && parent.?sectionName.orValue('${httpListener}') == '${httpListener}' && parent.?port.orValue(80) == 80)`;

function certificateFindings({ object, spec }: Parts): readonly string[] {
  const isIngress = "request.kind.kind == 'Ingress'";
  const https = `${spec}.?listeners.orValue([]).filter(one, one.protocol == 'HTTPS')`;
  const hosts = `${spec}.?tls.orValue([]).map(tls, tls.?hosts.orValue([]))`;
  return [
    finding(
      `${isIngress} && (${hosts}.all(names, names.size() == 0)
        || ${spec}.?rules.orValue([]).exists(rule, !${hosts}.exists(names, rule.?host.orValue('') in names)))`,
      "'spec.tls lacks a host'",
    ),
    finding(
      `(${isIngress} || ${https}.size() > 0) && !${object}.metadata.?annotations.orValue({})
        .exists(key, key in ['cert-manager.io/cluster-issuer', 'cert-manager.io/issuer'])`,
      "'has no issuer'",
    ),
    `${https}.map(one, one.?tls.?mode.orValue('Terminate') == 'Terminate' && one.?tls.?certificateRefs.orValue([]).size() != 1,
      'listener ' + one.name + ' needs exactly one certificate')`,
  ];
}

const certificates = ({ gateway }: CoreSettings): Rule => ({
  name: "published-names-have-certificates",
  resources: [
    ingressResources,
    { group: "gateway.networking.k8s.io", resources: ["gateways", "httproutes", "grpcroutes"] },
  ],
  findings: (parts) => [
    ...certificateFindings(parts),
    ...(terminatesTls(gateway)
      ? [finding(isPlainRoute(parts), `'listener ${httpListener} serves it without TLS'`)]
      : []),
  ],
  fix: "give a route the sectionName of its host name. Give a listener or an Ingress a certificate, and the annotation cert-manager.io/cluster-issuer.",
});

export const networkRules = (core: CoreSettings): readonly Rule[] => [
  ciliumByFlux,
  nativeZones,
  certificates(core),
];
