import { routesCanBeLoaded } from "../../../policies/rules/network/routesCanBeLoaded";
import { routesStayLoadable } from "../../../policies/rules/network/routesStayLoadable";
import { routeCases, weighted } from "../../support/routeCases";
import { unknown, violationsOf } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { manifest } from "../subjects";

const route = (spec: object, kind = "HTTPRoute") => [
  manifest(`gateway.networking.k8s.io/v1:${kind}`, "web", { spec }, "apps"),
];

it.each(Object.entries(routeCases))("the pack judges %s as the table", async (_, routeCase) => {
  const stops = await violationsOf(routesCanBeLoaded, route(routeCase.spec));
  const advises = await violationsOf(routesStayLoadable, route(routeCase.spec));

  expect([
    ...stops.violations.map(() => "stops"),
    ...advises.violations.map(() => "advises"),
  ]).toEqual(routeCase.pack === "accepts" ? [] : [routeCase.pack]);
});

const paused =
  "'apps/web': spec.rules[1].backendRefs[].weight is [0,0], expected weights from 1 to 1000";

describeRule(routesCanBeLoaded, {
  accepts: [
    {
      of: "unknown names of a host and a Service",
      resources: route({ hostnames: [unknown], rules: [{ backendRefs: [{ name: unknown }] }] }),
    },
  ],
  reports: [
    {
      of: "a GRPCRoute",
      resources: route({ rules: [{}, weighted(0, 0)] }, "GRPCRoute"),
      findings: [`GRPCRoute ${paused}`],
    },
  ],
  leavesUnchecked: [
    {
      of: "an unknown weight before a fault",
      resources: route({ rules: [{ backendRefs: [{ weight: unknown }] }, weighted(0, 0)] }),
      findings: [`HTTPRoute ${paused}`],
    },
  ],
});
