import { applyOverrides, readOverrides } from "../../../cli/deploy/guard/overrides";
import { planCost } from "../../../cli/deploy/guard/prices";
import { readPlan } from "../../../cli/deploy/guard/readPlan";
import { summary } from "../../../cli/deploy/guard/summary";
import { clusterOutages, violations } from "../../../cli/deploy/guard/violations";
import { orderLabels } from "../../../config/model/cost/serverOrder";
import { clusterResources, planText, type PlannedInput } from "./plans";

const today = "2026-11-21";

function summaryOf(resources: readonly PlannedInput[], day = today): string {
  const plan = readPlan(planText(resources));
  return summary({
    plan,
    verdict: applyOverrides(violations(plan, day), [], day),
    cost: planCost(plan, day),
    clusters: clusterOutages(plan),
    today: day,
  });
}

describe("the summary", () => {
  it("of a plan without changes reports that it is accepted", () => {
    expect(summaryOf([{ type: "a:b:C", name: "c" }])).toBe(
      [
        "## Plan of stack `prod`: accepted",
        "",
        "| delete | replace | update | create | same |",
        "| ---: | ---: | ---: | ---: | ---: |",
        "| 0 | 0 | 0 | 0 | 1 |",
        "",
        "Monthly cost, net: 0.00 EUR before, 0.00 EUR after (+0.00 EUR).",
        "",
      ].join("\n"),
    );
  });

  it("lists refused changes, counts, cost and all changes, the most severe first", () => {
    const text = summaryOf([
      { type: "a:b:C", name: "created", action: "create" },
      { type: "a:b:C", name: "changed", action: "update", changed: ["size"] },
      { type: "a:b:C", name: "replaced", action: "replace" },
      { type: "a:b:C", name: "deleted", action: "delete" },
      { type: "hcloud:index/volume:Volume", name: "data", action: "delete", inputs: { size: 10 } },
    ]);
    const order = ["**volume** `data`", "| 2 | 1 | 1 | 1 | 0 |", "(-0.57 EUR)"];
    const changes = [
      "- delete `data`",
      "- delete `deleted`",
      "- replace `replaced`",
      "- update `changed` (`a:b:C`): size",
      "- create `created`",
    ];
    const places = [...order, ...changes].map((part) => text.indexOf(part));
    expect(places).toEqual(places.toSorted((one, other) => one - other));
    expect(places).not.toContain(-1);
  });

  it("ends with overrides that accept the plan after their reasons are added", () => {
    const plan = readPlan(
      planText([
        { type: "hcloud:index/volume:Volume", name: "data::old", action: "delete" },
        ...clusterResources([{ name: "cp-0", machine: { action: "delete" } }, { name: "cp-1" }]),
      ]),
    );
    const found = violations(plan, today);
    const [, yaml = ""] =
      /```yaml\n([^]*)```/.exec(
        summary({
          plan,
          today,
          cost: planCost(plan, today),
          clusters: [],
          verdict: applyOverrides(found, [], today),
        }),
      ) ?? [];

    expect(() => readOverrides(Buffer.from(yaml))).toThrow("a reason of at least ten characters");
    const overrides = readOverrides(Buffer.from(yaml.replaceAll('""', '"retired as planned"')));
    expect(found.length).toBeGreaterThan(2);
    expect(applyOverrides(found, overrides, today)).toMatchObject({ refused: [], unused: [] });
  });

  const parent = "urn:pulumi:prod::hybrid::hybrid:cluster:TalosNode::cp-0";
  const server = { type: "hcloud:index/server:Server", name: "cp-0", parent };
  const held = {
    serverType: "cpx31",
    location: "hil",
    labels: { [orderLabels.stated]: "2026-01-03" },
  };
  const renewed = { ...held, labels: { ...held.labels, [orderLabels.created]: today } };

  it("reports an `orderedOn` that must be removed after a replacement", () => {
    const text = summaryOf([{ ...server, action: "replace", oldInputs: held, inputs: renewed }]);
    expect(text).toContain("node 'cp-0': orderedOn is older than the server's order of 2026-11-21");
    // 24.99 × 0.850320 = 21.25 becomes 62.49. The address does not change.
    expect(text).toContain("(+41.24 EUR)");
  });

  it("keeps the price and the `orderedOn` of an imported server", () => {
    const text = summaryOf([{ ...server, inputs: held, action: "import" }]);
    // 21.25, and 0.50 for the address.
    expect(text).toContain("(+21.75 EUR)");
    expect(text).not.toContain("orderedOn");
  });

  it("lists resources without a price", () => {
    const inputs = { serverType: "cpx51", location: "hil" };
    const text = summaryOf([{ type: "hcloud:index/server:Server", name: "big", inputs }]);
    expect(text).toMatch(/Not included in the cost: server big \(cpx51 in hil.*\)\./);
  });

  it.each([
    { day: "2027-03-30", outdated: [] },
    { day: "2027-03-31", outdated: ["The price table is outdated: of 2026-10-01, 181 days old"] },
  ])("on $day reports whether the price table is outdated", ({ day, outdated }) => {
    const lines =
      summaryOf([{ type: "a:b:C", name: "c" }], day).match(/^The price table is outdated[^.]*/gm) ??
      [];
    expect([...lines]).toEqual(outdated);
  });

  it("escapes Markdown in names", () => {
    const name = "x`\n# <b>|";
    expect(summaryOf([{ type: "a:b:C", name, action: "create" }])).toContain(
      "- create `x''# <b>'`",
    );
  });

  it("lists at most 100 changes", () => {
    const many = Array.from({ length: 130 }, (_, index) => ({
      type: "a:b:C",
      action: "create" as const,
      name: `n${index}`,
    }));
    expect(summaryOf(many)).toContain("- and 30 more");
  });
});
