import { criticalServicesStayOnVps } from "../../../policies/rules/placement/criticalServicesStayOnVps";
import { unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import {
  compliantCluster,
  deployment,
  hostnames,
  inList,
  manifest,
  mariaDb,
  onSite,
  release,
  requiring,
} from "../subjects";

/** An authoritative name server. */
const server = (name: string, podSpec: object = {}) =>
  deployment(name, {
    containers: [{ name: "pdns", image: "docker.io/powerdns/pdns-auth-50:5.0.7" }],
    ...podSpec,
  });
const site = (...values: readonly string[]) => inList("hybrid.cluster/site", ...values);
const elsewhere = (subject: string, nodes = "any node at home, any GPU node"): string =>
  `${subject}: may run on ${nodes}, expected site vps only`;

describeRule(criticalServicesStayOnVps, {
  accepts: [
    { of: "a selector of the site", resources: [server("api", onSite("vps"))] },
    { of: "a required affinity", resources: [server("api", { affinity: requiring(site("vps")) })] },
    {
      of: "a host name of a VPS",
      resources: [
        ...compliantCluster,
        server("api", { nodeSelector: { "kubernetes.io/hostname": "vps-1" } }),
        server("server", { nodeName: "vps-0" }),
      ],
    },
    { of: "a chart at its own key", resources: [release("external-dns", onSite("vps"))] },
    {
      of: "a chart whose global selector applies",
      resources: [
        release("oci://quay.io/jetstack/charts/cert-manager", {
          global: onSite("vps"),
          webhook: onSite("home"),
        }),
      ],
    },
    { of: "a chart that may run anywhere", resources: [release("reloader")] },
    {
      of: "a patch of metadata",
      resources: [manifest("apps/v1:StatefulSetPatch", "galera", { kind: "StatefulSet" }, "dns")],
    },
    {
      of: "workloads of the owner, in any namespace",
      resources: [deployment("web", {}), deployment("resolver", {}, { namespace: "dns" })],
    },
    {
      of: "members of a database",
      resources: [mariaDb(), release("vault", { injector: { enabled: false } })],
    },
    {
      of: "a part that the chart does not create",
      resources: [
        release("mariadb-operator", {
          ...onSite("vps"),
          webhook: { ...onSite("vps"), cert: { certManager: { enabled: true } } },
        }),
      ],
    },
  ],
  reports: [
    {
      of: "a name server that may run anywhere, in any namespace",
      resources: [server("api")],
      findings: [elsewhere("Deployment 'apps/api'")],
    },
    {
      of: "a name server at home",
      resources: [server("api", onSite("home"))],
      findings: [elsewhere("Deployment 'apps/api'")],
    },
    {
      of: "one term of several that allows home",
      resources: [
        ...compliantCluster,
        server("api", {
          affinity: {
            nodeAffinity: {
              requiredDuringSchedulingIgnoredDuringExecution: {
                nodeSelectorTerms: [
                  { matchExpressions: [site("vps")] },
                  { matchExpressions: [hostnames("worker-0")] },
                ],
              },
            },
          },
        }),
      ],
      findings: [elsewhere("Deployment 'apps/api'", "worker-0")],
    },
    {
      of: "a chart at the other site",
      resources: [release("external-dns", onSite("home"))],
      findings: [elsewhere("release 'external-dns' Deployment 'external-dns'")],
    },
    {
      of: "a key that the chart ignores",
      resources: [release("external-dns", { controller: onSite("vps") })],
      findings: [elsewhere("release 'external-dns' Deployment 'external-dns'")],
    },
    {
      of: "one part of a chart",
      resources: [release("hcloud-csi", { controller: onSite("vps"), node: { nodeSelector: {} } })],
      findings: [elsewhere("release 'hcloud-csi' DaemonSet 'hcloud-csi-node'")],
    },
    {
      of: "a part of a chart without a key for its placement",
      resources: [
        release("openbao", { injector: { enabled: false }, snapshotAgent: { enabled: true } }),
      ],
      findings: [elsewhere("release 'openbao' CronJob 'openbao-snapshot'")],
    },
    {
      of: "items of a list in a configured namespace",
      resources: [
        {
          type: "kubernetes:apps/v1:DeploymentList",
          name: "both",
          inputs: {
            items: [
              { metadata: { name: "one", namespace: "sso" }, spec: { template: { spec: {} } } },
              { metadata: { name: "two" }, spec: { template: { spec: {} } } },
            ],
          },
        },
      ],
      config: { namespaces: ["sso"] },
      findings: [elsewhere("Deployment 'sso/one'")],
    },
  ],
  leavesUnchecked: [
    {
      of: "an unknown selector, and checks the next workload",
      resources: [server("api", { nodeSelector: unknown }), server("server")],
      findings: [elsewhere("Deployment 'apps/server'")],
    },
    {
      of: "values in files",
      resources: [release("external-dns", {}, { valueYamlFiles: ["values.yaml"] })],
    },
  ],
});
