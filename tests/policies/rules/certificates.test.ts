import { certificatesComeFromOneAuthority } from "../../../policies/rules/network/certificatesComeFromOneAuthority";
import { publishedNamesHaveCertificates } from "../../../policies/rules/network/publishedNamesHaveCertificates";
import { zonesAreProvedByDns } from "../../../policies/rules/dns/zonesAreProvedByDns";
import { unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { manifest } from "../subjects";

const issued = { annotations: { "cert-manager.io/cluster-issuer": "letsencrypt" } };
const ingress = (spec: object, metadata: object = issued) =>
  manifest("networking.k8s.io/v1:Ingress", "web", { metadata, spec });
const rules = [{ host: "www.example.org" }];
const tls = [{ hosts: ["www.example.org"], secretName: "t" }];
const listener = (certificates: number, more: object = {}) => ({
  name: "www",
  port: 443,
  protocol: "HTTPS",
  tls: { mode: "Terminate", certificateRefs: Array.from({ length: certificates }, () => ({})) },
  ...more,
});
const gateway = (listeners: unknown, metadata: object = issued) =>
  manifest("gateway.networking.k8s.io/v1:Gateway", "shared", { metadata, spec: { listeners } });
const shared = gateway([
  listener(1, { name: "www", hostname: "www.example.org" }),
  listener(1, { name: "wild", hostname: "*.apps.example.org" }),
  { name: "http", protocol: "HTTP", port: 80 },
]);
/** A route to the shared Gateway. */
const route = (parent: object, host = "www.example.org", spec: object = {}) =>
  manifest("gateway.networking.k8s.io/v1:HTTPRoute", "web", {
    spec: {
      parentRefs: [{ name: "shared", namespace: "", ...parent }],
      hostnames: [host],
      ...spec,
    },
  });
const routeOfTwoHosts = (...sections: readonly string[]) =>
  route({}, "", {
    parentRefs: sections.map((sectionName) => ({ name: "shared", namespace: "", sectionName })),
    hostnames: ["www.example.org", "chat.apps.example.org"],
  });
const toHttps = {
  rules: [{ filters: [{ type: "RequestRedirect", requestRedirect: { scheme: "https" } }] }],
};
const withoutTls = (actual: string, expected = "a listener with TLS"): string =>
  `HTTPRoute 'web': ${actual}, expected ${expected}`;
const issuer = (name: string, acme: unknown) =>
  manifest("cert-manager.io/v1:ClusterIssuer", name, { spec: { acme } });
const noIssuer = (subject: string): string =>
  `${subject}: has no issuer, expected cert-manager.io/cluster-issuer`;

describeRule(publishedNamesHaveCertificates, {
  accepts: [
    { of: "an Ingress with TLS", resources: [ingress({ rules, tls })] },
    {
      of: "listeners with one certificate",
      resources: [gateway([listener(1), { name: "http", protocol: "HTTP" }])],
    },
    {
      of: "a listener that passes TLS on",
      resources: [gateway([listener(0, { tls: { mode: "Passthrough" } })])],
    },
    {
      of: "a gateway without TLS, which only redirects",
      resources: [gateway([{ protocol: "HTTP" }], {})],
    },
    {
      of: "routes of the TLS listener of their host name",
      resources: [
        shared,
        route({ sectionName: "www" }),
        route({ sectionName: "wild" }, "chat.apps.example.org"),
        route({ port: 443 }),
      ],
    },
    {
      of: "a route with a listener for each host name",
      resources: [shared, routeOfTwoHosts("www", "wild")],
    },
    {
      of: "a route behind a proxy that terminates TLS",
      resources: [
        gateway([{ name: "http", protocol: "HTTP" }], {
          annotations: { "hybrid.cluster/tls-at-proxy": "true" },
        }),
        route({ sectionName: "http" }),
      ],
    },
    { of: "a route that redirects to HTTPS", resources: [shared, route({}, "a.b", toHttps)] },
    { of: "a route of a Gateway outside of the program", resources: [route({ name: "other" })] },
  ],
  reports: [
    {
      of: "a route of the plain listener",
      resources: [shared, route({ sectionName: "http" })],
      findings: [withoutTls("listener 'http' serves it without TLS")],
    },
    {
      of: "a route without a listener, which the plain one serves too",
      resources: [route({}), shared],
      findings: [withoutTls("listener 'http' serves it without TLS")],
    },
    {
      of: "a host name that no TLS listener serves",
      resources: [shared, route({ sectionName: "www" }, "chat.example.org")],
      findings: [withoutTls("no TLS listener of Gateway 'shared' serves chat.example.org")],
    },
    {
      of: "a route of the listener of another host name",
      resources: [shared, route({ sectionName: "wild" })],
      findings: [
        withoutTls(
          'listener "wild" does not serve www.example.org',
          "the listener of its host name",
        ),
      ],
    },
    {
      of: "a route without the listener of its second host name",
      resources: [shared, routeOfTwoHosts("www")],
      findings: [
        withoutTls(
          'listener "www" does not serve chat.apps.example.org',
          "the listener of its host name",
        ),
      ],
    },
    {
      of: "a route of the plain listener beside its TLS listeners",
      resources: [shared, routeOfTwoHosts("www", "wild", "http")],
      findings: [withoutTls("listener 'http' serves it without TLS")],
    },
    {
      of: "a route of a listener that does not exist",
      resources: [shared, route({ sectionName: "web" })],
      findings: [withoutTls("Gateway 'shared' has no listener \"web\"")],
    },
    {
      of: "an Ingress without TLS and issuer",
      resources: [ingress({ rules }, {})],
      findings: [
        `Ingress 'web': has no TLS for "www.example.org", expected spec.tls with every host`,
        noIssuer("Ingress 'web'"),
      ],
    },
    {
      of: "a host without TLS",
      resources: [ingress({ rules: [...rules, { host: "api.example.org" }], tls })],
      findings: [
        `Ingress 'web': has no TLS for "api.example.org", expected spec.tls with every host`,
      ],
    },
    ...[0, 2].map((count) => ({
      of: `a listener with ${count} certificates`,
      resources: [gateway([listener(count)])],
      findings: [
        `Gateway 'shared': listener 'www' has ${count} certificates, expected exactly one`,
      ],
    })),
    {
      of: "a gateway without an issuer",
      resources: [gateway([listener(1)], {})],
      findings: [noIssuer("Gateway 'shared'")],
    },
  ],
  leavesUnchecked: [{ of: "unknown listeners", resources: [gateway(unknown)] }],
});

const zone = manifest("dns.cav.enablers.ob/v1alpha2:ClusterZone", "example.org", { spec: {} });
const overHttp = issuer("a", { solvers: [{ http01: {} }] });

describeRule(zonesAreProvedByDns, {
  accepts: [
    {
      of: "an issuer with DNS-01",
      resources: [zone, issuer("a", { solvers: [{ http01: {} }, { dns01: {} }] })],
    },
    { of: "an issuer with HTTP-01 where no zone is served", resources: [overHttp] },
    {
      of: "an issuer of our own authority",
      resources: [zone, manifest("cert-manager.io/v1:Issuer", "ca", { spec: { ca: {} } })],
    },
  ],
  reports: [
    [zone, overHttp],
    [overHttp, zone],
  ].map((resources) => ({
    of: `HTTP-01 alone beside a zone, ${resources[0] === zone ? "after" : "before"} it`,
    resources,
    findings: ["ClusterIssuer 'a': has no DNS-01 solver, expected solvers[].dns01"],
  })),
  leavesUnchecked: [{ of: "an unknown issuer", resources: [zone, issuer("a", unknown)] }],
});

const production = "https://acme-v02.api.letsencrypt.org/directory";
const staging = "https://acme-staging-v02.api.letsencrypt.org/directory";
const at = (name: string, server: unknown) => issuer(name, { server });

const asking = (issuerName: unknown, name = "shared") =>
  manifest("gateway.networking.k8s.io/v1:Gateway", name, {
    metadata: { annotations: { "cert-manager.io/cluster-issuer": issuerName } },
  });
const both = [at("staging", staging), at("production", production)];

describeRule(certificatesComeFromOneAuthority, {
  accepts: [
    { of: "production", resources: [at("a", production), asking("a")] },
    { of: "an issuer for each, of which one is used", resources: [...both, asking("staging")] },
    {
      of: "two that use the same one",
      resources: [...both, asking("production"), asking("production", "other")],
    },
    {
      of: "a certificate of our own authority beside",
      resources: [
        ...both,
        asking("production"),
        issuer("ca", undefined),
        manifest("cert-manager.io/v1:Certificate", "c", { spec: { issuerRef: { name: "ca" } } }),
      ],
    },
    {
      of: "a configured directory",
      resources: [at("a", "https://127.0.0.1/dir")],
      config: { directories: ["https://127.0.0.1/dir"] },
    },
  ],
  reports: [
    {
      of: "an unknown authority",
      resources: [at("a", "https://acme.example.org/directory")],
      findings: [
        `ClusterIssuer 'a': uses "https://acme.example.org/directory", expected ${production} or ${staging}`,
      ],
    },
    {
      of: "two authorities in use",
      resources: [...both, asking("staging"), asking("production", "other")],
      findings: [
        `Gateway 'other': uses "${production}", expected "${staging}", as Gateway 'shared'`,
      ],
    },
    {
      of: "a certificate of the other one",
      resources: [
        ...both,
        asking("production"),
        manifest("cert-manager.io/v1:Certificate", "c", {
          spec: { issuerRef: { name: "staging" } },
        }),
      ],
      findings: [
        `Certificate 'c': uses "${staging}", expected "${production}", as Gateway 'shared'`,
      ],
    },
    {
      of: "no directory",
      resources: [at("a", undefined)],
      findings: [`ClusterIssuer 'a': uses nothing, expected ${production} or ${staging}`],
    },
  ],
  leavesUnchecked: [
    { of: "an unknown directory", resources: [at("a", unknown)] },
    { of: "an unknown issuer of a gateway", resources: [...both, asking(unknown)] },
  ],
});

const local = manifest("cert-manager.io/v1:Issuer", "own", { spec: {} }, "team");
const certificate = (issuerRef: object, namespace = "team") =>
  manifest("cert-manager.io/v1:Certificate", "c", { spec: { issuerRef } }, namespace);
const annotated = (key: string, name: string) =>
  ingress({ rules, tls }, { annotations: { [`cert-manager.io/${key}`]: name } });
const missing = (subject: string, wanted: string): string =>
  `${subject}: names the ${wanted}, which the program does not create, expected ClusterIssuer production or ClusterIssuer staging`;

describeRule(publishedNamesHaveCertificates, {
  accepts: [
    { of: "an existing issuer", resources: [...both, annotated("cluster-issuer", "production")] },
    { of: "an issuer of its namespace", resources: [...both, local, certificate({ name: "own" })] },
    {
      of: "the issuer of another controller",
      resources: [
        ...both,
        certificate({ name: "a", kind: "StepIssuer", group: "certmanager.step.sm" }),
      ],
    },
  ],
  reports: [
    {
      of: "an issuer that does not exist",
      resources: [...both, annotated("cluster-issuer", "letsencrypt-prod")],
      findings: [missing("Ingress 'web'", 'ClusterIssuer "letsencrypt-prod"')],
    },
    {
      of: "the same in a namespace with a generated name",
      resources: [...both, local, certificate({ name: "prod", kind: "ClusterIssuer" }, unknown)],
      findings: [missing("Certificate 'c'", 'ClusterIssuer "prod"')],
    },
    {
      of: "a ClusterIssuer as an Issuer",
      resources: [...both, annotated("issuer", "production")],
      findings: [missing("Ingress 'web'", 'Issuer "production"')],
    },
    {
      of: "an issuer of another namespace",
      resources: [...both, local, certificate({ name: "own" }, "other")],
      findings: [missing("Certificate 'other/c'", 'Issuer "own"')],
    },
  ],
  leavesUnchecked: [],
});
