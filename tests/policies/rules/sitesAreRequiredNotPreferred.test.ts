import { sitesAreRequiredNotPreferred } from "../../../policies/rules/placement/sitesAreRequiredNotPreferred";
import { unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import {
  claimSpec,
  deployment,
  hostnames,
  mariaDb,
  node,
  onSite,
  release,
  requiring,
  statefulSet,
} from "../subjects";

const preferring = (key: string) => ({
  preferredDuringSchedulingIgnoredDuringExecution: [
    {
      weight: 100,
      preference: { matchExpressions: [{ key, operator: "In", values: ["vps"] }] },
    },
  ],
});
const site = preferring("hybrid.cluster/site");
const bothSites = requiring({
  key: "hybrid.cluster/site",
  operator: "In",
  values: ["vps", "home"],
}).nodeAffinity;
const only = (subject: string): string =>
  `${subject}: only prefers a site, expected required placement`;

describeRule(sitesAreRequiredNotPreferred, {
  accepts: [
    { of: "pods that may run anywhere", resources: [deployment("web", {})] },
    { of: "a required site", resources: [deployment("web", onSite("vps"))] },
    {
      of: "a preference beside a requirement",
      resources: [
        mariaDb({
          affinity: { nodeAffinity: { ...requiring(hostnames("a")).nodeAffinity, ...site } },
        }),
        deployment("web", { ...onSite("vps"), affinity: { nodeAffinity: site } }),
      ],
    },
    {
      of: "a preference beside a requirement of both sites",
      resources: [deployment("web", { affinity: { nodeAffinity: { ...bothSites, ...site } } })],
    },
    {
      of: "a preference in a cluster of one site",
      resources: [node("vps-0"), deployment("web", { affinity: { nodeAffinity: site } })],
    },
    {
      of: "a preference of a pod whose volume selects the site",
      resources: [
        statefulSet("db", { affinity: { nodeAffinity: site } }, claimSpec("hcloud-volumes")),
      ],
    },
    {
      of: "a preference for something else",
      resources: [deployment("web", { affinity: { nodeAffinity: preferring("disk") } })],
    },
  ],
  reports: [
    {
      of: "a Deployment",
      resources: [deployment("web", { affinity: { nodeAffinity: site } })],
      findings: [only("Deployment 'apps/web'")],
    },
    {
      of: "an empty selector beside the preference",
      resources: [deployment("web", { nodeSelector: {}, affinity: { nodeAffinity: site } })],
      findings: [only("Deployment 'apps/web'")],
    },
    {
      of: "a chart",
      resources: [release("sealed-secrets", { affinity: { nodeAffinity: site } })],
      findings: [only("release 'sealed-secrets' Deployment 'sealed-secrets-controller'")],
    },
    {
      of: "a database",
      resources: [mariaDb({ affinity: { nodeAffinity: site } })],
      findings: [only("MariaDB 'dns/galera'")],
    },
  ],
  leavesUnchecked: [
    { of: "an unknown affinity", resources: [deployment("web", { affinity: unknown })] },
  ],
});
