import { resourceType } from "../../../base/pulumi/resourceTypes";
import { homeApplicationsStayInTheLan } from "../../../policies/rules/network/homeApplicationsStayInTheLan";
import { type Subject, unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { manifest } from "../subjects";

const hostname = "wiki.home.example.org";
const wiki: Subject = {
  type: resourceType.app,
  name: "wiki",
  inputs: { app: "wiki", site: "home", access: "home", hostnames: [hostname] },
};
const route = (namespace: string, spec: object): Subject =>
  manifest("gateway.networking.k8s.io/v1:HTTPRoute", "own", { spec }, namespace);
const to = (namespace?: string) => ({ rules: [{ backendRefs: [{ name: "any", namespace }] }] });
const service = (spec: object, namespace = "wiki"): Subject =>
  manifest("core/v1:Service", "own", { spec }, namespace);
const policy = (rule: object, namespace = "wiki", name = "wiki"): Subject =>
  manifest(
    "cilium.io/v2:CiliumNetworkPolicy",
    "own",
    {
      spec: {
        endpointSelector: { matchLabels: { "app.kubernetes.io/name": name } },
        ingress: [rule],
      },
    },
    namespace,
  );
const inLan = { externalIPs: ["10.2.0.11"], externalTrafficPolicy: "Local" };

const refused = (of: string, subject: Subject, finding: string) => ({
  of,
  resources: [wiki, subject],
  findings: [finding],
});
const published = (subject: string, what: string): string =>
  `${subject}: publishes ${what}, expected no route to an application with \`access: home\``;
const admitted = (source: string, namespace = "wiki"): string =>
  `CiliumNetworkPolicy '${namespace}/own': admits ["${source}"], expected only private networks and selected pods`;

describeRule(homeApplicationsStayInTheLan, {
  accepts: [
    { of: "a Service in the LAN", resources: [wiki, service(inLan)] },
    { of: "a private network", resources: [wiki, policy({ fromCIDR: ["10.2.0.0/16"] })] },
    { of: "a policy that admits nothing", resources: [wiki, policy({})] },
    { of: "a route to another namespace", resources: [wiki, route("blog", to())] },
    { of: "a node port elsewhere", resources: [wiki, service({ type: "NodePort" }, "blog")] },
    {
      of: "all pods at the resolver",
      resources: [wiki, policy({ fromEntities: ["cluster"] }, "home-access", "home-resolver")],
    },
    {
      of: "a route to a public application",
      resources: [{ ...wiki, inputs: { app: "wiki", site: "home" } }, route("wiki", to())],
    },
  ],
  reports: [
    refused("a route", route("wiki", to()), published("HTTPRoute 'wiki/own'", "namespace wiki")),
    refused(
      "a route from another namespace to the proxy",
      route("blog", to("home-access")),
      published("HTTPRoute 'blog/own'", "namespace home-access"),
    ),
    refused(
      "a route with the host name, which gets a public record",
      route("blog", { hostnames: [hostname] }),
      published("HTTPRoute 'blog/own'", hostname),
    ),
    refused(
      "an Ingress",
      manifest("networking.k8s.io/v1:Ingress", "own", { spec: {} }, "wiki"),
      published("Ingress 'wiki/own'", "namespace wiki"),
    ),
    refused(
      "a node port",
      service({ type: "NodePort" }),
      "Service 'wiki/own': has the type NodePort, expected ClusterIP",
    ),
    refused(
      "a load balancer",
      service({ type: "LoadBalancer" }),
      "Service 'wiki/own': has the type LoadBalancer, expected ClusterIP",
    ),
    refused(
      "a public address",
      service({ ...inLan, externalIPs: ["10.2.0.11", "203.0.113.5"] }),
      "Service 'wiki/own': listens on 203.0.113.5, expected addresses of home nodes",
    ),
    refused(
      "a Service that forwards between nodes",
      service({ externalIPs: inLan.externalIPs }),
      "Service 'wiki/own': hides the addresses of its clients, expected externalTrafficPolicy Local",
    ),
    refused("the Gateway", policy({ fromEntities: ["ingress"] }), admitted("ingress")),
    refused("a port without a source", policy({ toPorts: [{}] }), admitted("all")),
    refused(
      "the internet",
      policy({ fromCIDRSet: [{ cidr: "0.0.0.0/0" }] }),
      admitted("0.0.0.0/0"),
    ),
    refused(
      "all pods at the proxy",
      policy({ fromEntities: ["cluster"] }, "home-access", "home-proxy"),
      admitted("cluster", "home-access"),
    ),
  ],
  leavesUnchecked: [{ of: "an unknown type", resources: [wiki, service({ type: unknown })] }],
});
