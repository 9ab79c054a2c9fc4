import { nodesReachHostPorts } from "../../../policies/rules/network/nodesReachHostPorts";
import { type Subject, unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { cluster, compliantCluster, configuration, deployment, node, release } from "../subjects";

const game = (port: object = {}, pod: object = {}): Subject =>
  deployment("game", {
    ...pod,
    containers: [{ name: "c", ports: [{ hostPort: 7777, ...port }] }],
  });
const hybrid = (...more: readonly Subject[]): readonly Subject[] => [...compliantCluster, ...more];
const nameServer = deployment("ns2", {
  nodeSelector: { "kubernetes.io/hostname": "vps-1" },
  containers: [{ name: "pdns", image: "powerdns/pdns-auth-50:5.0.0" }],
});
const ns2 = "5.78.106.249";
const resolver = (address: string): Subject =>
  configuration("home-0", [`{kind: ResolverConfig, nameservers: [{address: ${address}}]}`]);
const noAnswer = `node 'home-0': gets no answer from its resolver ${ns2}, the cluster's name server on vps-1, expected a recursive resolver outside the cluster`;
const unreachable = (subject: string, port: string): string =>
  `${subject}: other nodes and their pods get no answer from ${port}, expected a Service`;
const values = { ports: { web: { hostPort: 81 } } };

describeRule(nodesReachHostPorts, {
  accepts: [
    { of: "one VPS", resources: [cluster, node("vps-0"), game()] },
    {
      of: "nodes at home",
      resources: [cluster, node("a", { site: "home" }), node("b", { site: "home" }), game()],
    },
    {
      of: "the host network",
      resources: hybrid(
        game({}, { hostNetwork: true }),
        release("web", { ...values, hostNetwork: true }),
      ),
    },
    { of: "a port on loopback", resources: hybrid(game({ hostIP: "127.0.0.1" })) },
    { of: "another resolver", resources: hybrid(nameServer, resolver("10.2.0.1")) },
    { of: "a resolver on a VPS without a name server", resources: hybrid(resolver(ns2)) },
    {
      of: "a VPS without an address yet",
      resources: [
        cluster,
        node("vps-0"),
        node("vps-1", { address: unknown }),
        nameServer,
        resolver(ns2),
      ],
    },
  ],
  reports: [
    {
      of: "a host port",
      resources: hybrid(game()),
      findings: [unreachable("Deployment 'apps/game'", "hostPort 7777")],
    },
    {
      of: "that of a chart",
      resources: hybrid(release("web", values)),
      findings: [unreachable("release 'web'", "values.ports.web.hostPort")],
    },
    {
      of: "a name server as resolver",
      resources: hybrid(nameServer, resolver(ns2)),
      findings: [noAnswer],
    },
    {
      of: "the same in v1alpha1",
      resources: hybrid(
        nameServer,
        configuration("home-0", [`machine: {network: {nameservers: [${ns2}]}}`]),
      ),
      findings: [noAnswer],
    },
  ],
  leavesUnchecked: [],
});
