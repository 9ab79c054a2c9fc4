import { heavyServicesStayAtHome } from "../../../policies/rules/placement/heavyServicesStayAtHome";
import { unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { deployment, onSite, release } from "../subjects";

const elsewhere = (subject: string): string =>
  `${subject}: may run on any VPS, expected site home only`;

describeRule(heavyServicesStayAtHome, {
  accepts: [
    { of: "a chart at home", resources: [release("gitea", onSite("home"))] },
    { of: "a workload of the owner", resources: [deployment("films", {}, { namespace: "media" })] },
    { of: "a critical service", resources: [release("external-dns", onSite("vps"))] },
  ],
  reports: [
    {
      of: "a chart without placement",
      resources: [release("grafana", {})],
      findings: [elsewhere("release 'grafana' Deployment 'grafana'")],
    },
    {
      of: "a chart on a VPS",
      resources: [release("gitea", onSite("vps"))],
      findings: [elsewhere("release 'gitea' Deployment 'gitea'")],
    },
    {
      of: "a workload of a configured namespace",
      resources: [deployment("films", {}, { namespace: "media" })],
      config: { namespaces: ["media"] },
      findings: [elsewhere("Deployment 'media/films'")],
    },
  ],
  leavesUnchecked: [{ of: "unknown values", resources: [release("gitea", unknown)] }],
});
