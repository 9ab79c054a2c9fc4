import type { Json, JsonObject } from "../../../../../base/json";
import { type Cases, ingress, issuer, objectOf, parent, route } from "./objects";

/** The application with `access: home`. */
export const wiki = { name: "wiki", hostname: "wiki.example.org" } as const;

const release = (chart: string) =>
  objectOf("HelmRelease", { spec: { chart: { spec: { chart } } } });
const zone = (kind: string) => objectOf("Zone", { spec: { kind } });
const gateway = (certificateRefs: Json[], metadata: JsonObject = issuer) =>
  objectOf(
    "Gateway",
    {
      spec: {
        listeners: [{ name: "www", protocol: "HTTPS", port: 443, tls: { certificateRefs } }],
      },
    },
    metadata,
  );
const service = (spec: JsonObject, namespace: string = wiki.name) =>
  objectOf("Service", { spec: { ports: [{ port: 80 }], ...spec } }, { namespace });
const policy = (rule: JsonObject, namespace: string = wiki.name) =>
  objectOf(
    "CiliumNetworkPolicy",
    { spec: { endpointSelector: {}, ingress: [rule] } },
    { namespace },
  );
const toPorts = [{ ports: [{ port: "80" }] }];
const local = { externalTrafficPolicy: "Local" };

/** What the routes refer to. */
export const sharedGateway = objectOf(
  "Gateway",
  {
    spec: {
      listeners: [
        { name: "http", protocol: "HTTP", port: 80 },
        {
          name: "www",
          protocol: "HTTPS",
          port: 443,
          hostname: "*.example.org",
          tls: { certificateRefs: [{ name: "www" }] },
        },
      ],
    },
  },
  { ...issuer, name: "shared", namespace: "gateway" },
);

export const networkCases: Readonly<Record<string, Cases>> = {
  "cilium-is-not-managed-by-flux": {
    refused: [["its chart", release("cilium")]],
    accepted: [
      ["another chart", release("podinfo")],
      ["a source of another chart", objectOf("HelmChart", { spec: { chart: "podinfo" } })],
    ],
  },
  "zones-are-not-transferred": {
    refused: [["a primary zone", zone("Master")]],
    accepted: [["a native zone", zone("Native")]],
  },
  "published-names-have-certificates": {
    refused: [
      ["an Ingress with TLS for another host", ingress({ tls: ["other.example.org"] })],
      ["an Ingress without an issuer", ingress({}, {})],
      ["a listener without a certificate", gateway([])],
      ["a Gateway without an issuer", gateway([{ name: "www" }], {})],
      ["a route on all listeners", route({ parentRefs: [parent()] })],
      ["a route on the plain listener", route({ parentRefs: [parent({ sectionName: "http" })] })],
    ],
    accepted: [
      ["an Ingress with TLS", ingress()],
      ["a Gateway with a certificate", gateway([{ name: "www" }])],
      ["a route on its listener", route()],
      ["a route on port 443", route({ parentRefs: [parent({ port: 443 })] })],
      [
        "a redirect",
        route({
          parentRefs: [parent({ sectionName: "http" })],
          rules: [{ filters: [{ requestRedirect: { scheme: "https" } }] }],
        }),
      ],
    ],
  },
  "home-applications-stay-in-the-lan": {
    refused: [
      ["a route in its namespace", route({}, wiki.name)],
      [
        "a route to its namespace",
        route({ rules: [{ backendRefs: [{ name: "wiki", namespace: wiki.name }] }] }),
      ],
      ["a route of its host name", route({ hostnames: [wiki.hostname] })],
      ["an Ingress of its host name", ingress({ host: wiki.hostname })],
      ["a NodePort", service({ type: "NodePort" })],
      ["a public address", service({ externalIPs: ["203.0.113.9"], ...local })],
      ["hidden clients", service({ externalIPs: ["10.2.0.11"] })],
      ["a policy for the Gateway", policy({ fromEntities: ["ingress"] })],
      ["a policy without a source", policy({ toPorts })],
      ["a policy for all addresses", policy({ fromCIDRSet: [{ cidr: "0.0.0.0/0" }] })],
      ["a policy for IPv6", policy({ fromCIDR: ["2001:db8::/32"] })],
    ],
    accepted: [
      ["an address in the LAN", service({ externalIPs: ["10.2.0.11"], ...local })],
      ["a policy for the LAN", policy({ fromCIDR: ["192.168.1.0/24"], toPorts })],
      ["a NodePort of another namespace", service({ type: "NodePort" }, "own")],
      ["a policy of another namespace", policy({ fromEntities: ["world"] }, "own")],
    ],
  },
};
