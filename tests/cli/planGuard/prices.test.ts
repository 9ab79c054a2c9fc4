import { planCost } from "../../../cli/deploy/guard/prices";
import { readPlan } from "../../../cli/deploy/guard/readPlan";
import { planText, serverType, step, urnOf } from "./plans";

const address = { type: "hcloud:index/primaryIp:PrimaryIp", name: "a", inputs: { type: "ipv4" } };
const inputsWith = (publicNet: object): Record<string, unknown> => ({
  serverType: "cpx31",
  location: "hil",
  publicNets: [{ ipv4Enabled: true, ...publicNet }],
});

it.each([
  ["keeps its address", { ipv4: 7 }, "0.00"],
  ["had an address of its own", {}, "-0.50"],
])("prices an imported server that %s", (_, publicNet, difference) => {
  const server = { type: serverType, name: "cp-0", inputs: inputsWith({ ipv4: 7 }) };
  // An import records no dependencies.
  const { oldState } = step({ ...server, inputs: inputsWith(publicNet) });
  const planned = step({ ...server, propertyDependencies: { publicNets: [urnOf(address)] } });
  const steps = [step(address), { ...planned, oldState }];
  const plan = readPlan(planText([address, server], { steps }));
  const { before, after } = planCost(plan, "2026-11-21");
  expect((after - before).toFixed(2)).toBe(difference);
});

it("uses the prices that the owner states, as the policy pack does", () => {
  const inputs = { serverType: "cpx51", location: "hil" };
  const config = { "hybrid:policy": JSON.stringify({ serverEuros: { "cpx51 in hil": 200 } }) };
  const text = planText([{ type: serverType, name: "big", action: "create", inputs }], { config });
  expect(planCost(readPlan(text), "2026-11-21")).toMatchObject({ after: 200.5, missing: [] });
});

it("counts the load balancer that a Service orders", () => {
  const metadata = { name: "web", annotations: { "load-balancer.hetzner.cloud/location": "fsn1" } };
  const inputs = { metadata, spec: { type: "LoadBalancer" } };
  const text = planText([
    { type: "kubernetes:core/v1:Service", name: "web", action: "create", inputs },
  ]);
  expect(planCost(readPlan(text), "2026-11-21")).toMatchObject({ before: 0, after: 7.49 });
});
