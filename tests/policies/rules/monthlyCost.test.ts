import { parse } from "yaml";
import { monthlyCostIsShown } from "../../../policies/rules/cost/monthlyCostIsShown";
import { monthlyCostIsWithinBudget } from "../../../policies/rules/cost/monthlyCostIsWithinBudget";
import { rulesConfiguration } from "../../../policies/engine/stackConfiguration";
import { type Subject, type Verdict, unknown, violationsOf } from "../../support/violationsOf";
import { toAllow } from "../permissions";
import { server } from "../subjects";
import { factsOf } from "../../support/runFacts";

const orderedOn = "hybrid.cluster/ordered-on";

const primaryIp = (name: string, type = "ipv4"): Subject => ({
  type: "hcloud:index/primaryIp:PrimaryIp",
  name,
  inputs: { type, location: "hil" },
});
const volume = (name: string, size: unknown = 10): Subject => ({
  type: "hcloud:index/volume:Volume",
  name,
  inputs: { size },
});
const claim = (name: string, storage: unknown, storageClassName = "hcloud-volumes"): Subject => ({
  type: "kubernetes:core/v1:PersistentVolumeClaim",
  name,
  inputs: { spec: { storageClassName, resources: { requests: { storage } } } },
  // Kubernetes resources have no outputs until the cluster exists.
  outputs: {},
});

/** A VPS with backups and an adopted address, as prod has two. */
const vps = (name: string, inputs: Readonly<Record<string, unknown>> = {}): Subject =>
  server(name, {
    serverType: "cpx31",
    location: "hil",
    backups: true,
    publicNets: [{ ipv4Enabled: true, ipv4: 1_000_001 }],
    ...inputs,
  });
const heldVps = (name: string): Subject => vps(name, { labels: { [orderedOn]: "2026-01-03" } });

/** Runs both rules as the pack does: the second one uses the settings of the first one. */
async function run(
  subjects: readonly Subject[],
  config: object = {},
): Promise<{ readonly budget: Verdict; readonly shown: Verdict }> {
  const { name, description, validateResource = [] } = monthlyCostIsShown;
  const onResources = { name, description, validateResource };
  const inputsOnly = await violationsOf(onResources, subjects);
  expect(inputsOnly).toEqual({ violations: [], urns: [], unchecked: [] });
  const budget = await violationsOf(monthlyCostIsWithinBudget, subjects, config);
  return { budget, shown: await violationsOf(monthlyCostIsShown, subjects) };
}

const text = async (subjects: readonly Subject[], config: object = {}): Promise<string> =>
  (await run(subjects, config)).shown.violations.join("\n");

const refused = async (subjects: readonly Subject[], config: object = {}): Promise<unknown> =>
  (await run(subjects, config)).budget.violations;

beforeEach(() => {
  jest.useFakeTimers({ now: new Date("2026-11-21T12:00:00Z") });
});
afterEach(() => {
  jest.useRealTimers();
});

const fix = (budget: Readonly<Record<string, number>>): string =>
  `Fix: ${monthlyCostIsWithinBudget.remediationSteps ?? ""}${toAllow("monthly-cost-is-within-budget", budget)}`;

describe("monthly-cost-is-within-budget", () => {
  it("accepts prod with held prices and with today's prices", async () => {
    expect(await refused([vps("a"), vps("b")])).toEqual([]);
    expect(await refused([heldVps("a"), heldVps("b")])).toEqual([]);
  });

  it("refuses a third server by the limits for the site and the total", async () => {
    // 3 × (62.49 × 1.2 + 0.50) = 226.464
    expect(await refused([vps("a"), vps("b"), vps("c")])).toEqual([
      `monthly cost: is 226.46 EUR, expected 155.00 EUR at most. ${fix({ budgetEuros: 227, vpsBudgetEuros: 227 })}`,
      `monthly cost of site vps: is 226.46 EUR, expected 155.00 EUR at most. ${fix({ budgetEuros: 227, vpsBudgetEuros: 227 })}`,
    ]);
  });

  it("accepts a cost that equals the budget", async () => {
    const exact = { budgetEuros: 150.976, vpsBudgetEuros: 150.976 };
    const below = { budgetEuros: 150.975, vpsBudgetEuros: 150.976 };

    expect(await refused([vps("a"), vps("b")], exact)).toEqual([]);
    expect(await refused([vps("a"), vps("b")], below)).toEqual([
      expect.stringContaining("monthly cost: is 150.98 EUR, expected 150.97 EUR"),
    ]);
  });

  it("refuses today's price if the budget only covers the held price", async () => {
    const budget = { budgetEuros: 52, vpsBudgetEuros: 52 };

    expect(await refused([heldVps("a"), heldVps("b")], budget)).toEqual([]);
    expect(await refused([heldVps("a"), vps("b")], budget)).toHaveLength(2);
  });

  it("uses today's price where a type had no price on the day of the order", async () => {
    const changed = vps("a", { serverType: "cpx41", labels: { [orderedOn]: "2026-01-03" } });

    // 141.49 USD × 0.8503 × 1.2 + 0.50 + 62.49 × 1.2 + 0.50
    expect(await refused([changed, vps("b")])).toEqual([
      expect.stringContaining("monthly cost: is 220.36 EUR"),
      expect.stringContaining("monthly cost of site vps: is 220.36 EUR"),
    ]);
  });

  it("ignores the order date on a server that is no node, because nothing renews it", async () => {
    const { parent: _, ...own } = heldVps("a");

    expect(await text([own])).toMatch(/62\.49 +server a/);
  });

  it("applies a price that is stated for an older order to no newer server", async () => {
    const old = { serverType: "cx33", location: "fsn1", labels: { [orderedOn]: "2026-01-03" } };
    const copy = { ...old, labels: { ...old.labels, "hybrid.cluster/created-on": "2026-11-21" } };
    const config = { serverEuros: { "cx33 in fsn1": 6.49 } };

    expect(await text([vps("a", old), vps("b", copy)], config)).toMatch(
      /6\.49 +server a[^]*8\.49 +server b/,
    );
    expect(await text([vps("b", copy)], config)).toMatch(/8\.49 +server b[^]*node 'b': orderedOn/);
  });

  it("prints no sum over its limit as equal to it", async () => {
    // 35 GB × 0.0572 = 2.002
    const volumes = [volume("a", 35)];
    const limits = { budgetEuros: 2, vpsBudgetEuros: 2 };
    const { budget, shown } = await run(volumes, limits);

    expect(budget.violations).toEqual(
      Array.from({ length: 3 }, (): unknown =>
        expect.stringContaining("is 2.01 EUR, expected 2.00 EUR"),
      ),
    );
    expect(shown.violations.join()).toMatch(
      /2\.01 EUR a month, net; headroom -0\.01 of 2\.00[^]*2\.01 +site vps[^]*2\.01 +storage/,
    );
    expect(await factsOf(() => run(volumes, limits))).toEqual([{ monthlyEuros: 2.01 }]);
    expect(await text(volumes, { storageBudgetEuros: 3 })).toMatch(/2\.00 +storage/);
  });

  it("has a limit for volumes and claims of Hetzner's classes", async () => {
    // 2 × 10 + 2 × 10 GB × 0.0572 = 2.288
    const found = await refused([volume("a"), volume("b"), claim("c", "10Gi"), claim("d", "1Gi")]);

    expect(found).toEqual([
      `monthly cost of storage: is 2.29 EUR, expected 2.00 EUR at most. Fix: request smaller or fewer volumes.${toAllow(monthlyCostIsWithinBudget.name, { storageBudgetEuros: 3 })}`,
    ]);
    expect(await refused([volume("a"), volume("b"), volume("c")])).toEqual([]);
    expect(await refused([claim("big", "900Gi", "local-path")])).toEqual([]);
  });

  it("adds the configured cost of home", async () => {
    const found = await refused([vps("a")], { homeEuros: 41.3, homeBudgetEuros: 40 });

    expect(found).toEqual([
      `monthly cost of site home: is 41.30 EUR, expected 40.00 EUR at most. ${fix({ homeBudgetEuros: 42 })}`,
    ]);
  });

  it("lists unknown values, and checks the sum of the others", async () => {
    const { budget } = await run([vps("a"), vps("b", { serverType: unknown }), vps("c"), vps("d")]);

    expect(budget.violations[0]).toContain("monthly cost: is at least 226.96 EUR");
    expect(budget.unchecked).toEqual(["type, location or order date of server b"]);
  });
});

describe("monthly-cost-is-shown", () => {
  it("reports the sum to 'hybrid up', as a lower limit if an item has no price", async () => {
    const [fact] = await factsOf(() => run([heldVps("a"), vps("b")]));
    expect(fact?.monthlyEuros).toBeCloseTo(101.49);
    expect(await factsOf(() => run([vps("a", { serverType: unknown })]))).toEqual([
      { leastEuros: 0.5 },
    ]);
  });

  it("prints the cost of prod by item and site, and the remaining budget", async () => {
    expect(await text([heldVps("a"), vps("b")])).toBe(
      [
        "monthly cost: 101.49 EUR a month, net; headroom 53.51 of 155.00 EUR; prices of 2026-10-01, 51 days old",
        "  101.49  site vps (budget 155.00)",
        "   21.25*   server a (cpx31)  price of its order date; 62.49 if ordered today",
        "    4.25*   backups of a  price of its order date; 12.50 if ordered today",
        "    0.50    primary IPv4 of a",
        "   62.49    server b (cpx31)",
        "   12.50    backups of b",
        "    0.50    primary IPv4 of b",
        "    0.00  site home (budget 0.00); electricity is not counted",
        "    0.00  storage, included above (budget 2.00)",
        "* converted from dollars at 0.8503 EUR",
      ].join("\n"),
    );
  });

  it("is one message at most, and none without costs", async () => {
    const subjects = [vps("a"), vps("b"), volume("c", unknown), claim("d", unknown)];

    expect((await run(subjects)).shown.violations).toHaveLength(1);
    expect((await run([primaryIp("six", "ipv6")])).shown.violations).toEqual([]);
  });

  it("counts each address once", async () => {
    const address = primaryIp("a-ipv4");
    const withManaged = server(
      "a",
      { serverType: "cpx31", location: "hil", publicNets: [{ ipv4Enabled: true, ipv4: unknown }] },
      { propertyDependencies: { publicNets: [address] } },
    );
    const without = vps("a", { publicNets: [{ ipv4Enabled: false }] });
    const countIn = (shown: string): number => shown.split("primary IPv4").length - 1;

    expect(countIn(await text([address, withManaged]))).toBe(1);
    expect(countIn(await text([vps("a")]))).toBe(1);
    expect(countIn(await text([vps("a", { publicNets: undefined })]))).toBe(1);
    expect(countIn(await text([without]))).toBe(0);
  });

  it.each([
    { of: "a location", changed: { location: "fsn1" }, what: "server a (cpx31 in fsn1)" },
    { of: "a type", changed: { serverType: "ccx33" }, what: "server a (ccx33 in hil)" },
    {
      of: "an old order in Europe",
      changed: { serverType: "ccx33", location: "fsn1", labels: { [orderedOn]: "2026-01-03" } },
      what: "server a (ccx33 in fsn1, ordered 2026-01-03)",
    },
  ])("refuses $of without a price, and lists it first", async (example) => {
    const { shown, budget } = await run([vps("a", example.changed)]);
    const [headline = "", next = ""] = shown.violations.join().split("\n");

    expect(headline).toContain("at least 0.50 EUR a month, net; headroom at most 154.50");
    expect(next).toBe(
      `NO PRICE, not in the sum and not checked against the budget: ${example.what}`,
    );
    const [key] = /\w+ in \w+/.exec(example.what) ?? [];
    expect(budget.violations).toEqual([
      expect.stringMatching(`^server 'a': has no price as ${key}.* serverEuros: {${key}: <EUR`),
    ]);
  });

  it("offers a setting for a missing price, and counts its value with backups", async () => {
    const servers = [vps("a", { serverType: "cpx51" })];
    const [, offer = ""] = /stack file: (.*)/.exec(await text(servers)) ?? [];
    const policy = JSON.stringify(parse(offer.replace(/<.*>/, "200.5")));
    const config = rulesConfiguration({ "hybrid:policy": policy })[monthlyCostIsWithinBudget.name];
    const { budget, shown } = await run(servers, config as object);

    expect(budget.violations[0]).toContain("monthly cost: is 241.10 EUR");
    expect(shown.violations.join()).not.toMatch(/NO PRICE|serverEuros/);
  });

  it("is complete while the addresses of a published port are unknown", async () => {
    const inputs = { spec: { externalIPs: [unknown] } };
    const { budget } = await run([{ type: "kubernetes:core/v1:Service", name: "git", inputs }]);

    expect(budget.unchecked).toEqual([]);
  });

  it("prefers a stated price to the table, only in its location", async () => {
    const servers = [vps("a"), vps("b", { location: "ash" })];
    const shown = await text(servers, { serverEuros: { "cpx31 in hil": 10 } });

    expect(shown).toMatch(/10\.00 +server a[^]*62\.49 +server b/);
  });

  it.each<{ readonly of: string; readonly subject: Subject; readonly what: string }>([
    {
      of: "a server's type",
      subject: vps("a", { serverType: unknown }),
      what: "type, location or order date of server a",
    },
    { of: "a volume's size", subject: volume("v", unknown), what: "size of volume v" },
    { of: "a claim's size", subject: claim("c", unknown), what: "size of the volume of c" },
    {
      of: "an address's family",
      subject: {
        type: "hcloud:index/floatingIp:FloatingIp",
        name: "f",
        inputs: { type: unknown },
      },
      what: "family of address f",
    },
  ])("lists $of as unchecked", async ({ subject, what }) => {
    const { shown, budget } = await run([subject]);

    expect(shown.violations.join()).toContain(`unknown before the update, not in the sum: ${what}`);
    expect(budget.unchecked.join()).toContain(what);
  });

  it.each([
    ["hcloud:index/snapshot:Snapshot", "size of snapshot s"],
    ["hcloud:index/storageBox:StorageBox", "price of Storage Box s"],
  ])("names %s as not counted, and promises no later check", async (type, what) => {
    const { shown, budget } = await run([{ type, name: "s", inputs: {} }]);

    expect(shown.violations.join()).toMatch(RegExp(`at least 0.00[^]*\nnot counted.*: ${what}$`));
    expect(budget).toMatchObject({ violations: [], unchecked: [] });
  });

  it.each([
    [{ location: "hil" }, "lb31 in hil"],
    [{ networkZone: "eu-central" }, "lb31 in fsn1"],
  ])("refuses a load balancer in %j until serverEuros has its price", async (place, key) => {
    const inputs = { loadBalancerType: "lb31", ...place };
    const balancer = { type: "hcloud:index/loadBalancer:LoadBalancer", name: "edge", inputs };

    expect((await run([balancer])).budget.violations).toEqual([
      expect.stringMatching(`^load balancer 'edge': has no price .* serverEuros: {${key}: <EUR`),
    ]);
    const { budget, shown } = await run([balancer], { serverEuros: { [key]: 200 } });
    expect(budget.violations[0]).toContain("monthly cost: is 200.00 EUR");
    expect(shown.violations.join()).not.toContain("NO PRICE");
  });

  it("refuses a server without a location, which no key can price", async () => {
    const { budget } = await run([vps("a", { location: undefined })]);

    expect(budget.violations).toEqual([expect.stringMatching(/no price.*Fix: set its `location`/)]);
  });

  it("reports only stale prices as stale", async () => {
    expect(await text([vps("a")])).not.toContain("stale");
    jest.setSystemTime(new Date("2027-03-30T00:00:00Z"));
    expect(await text([vps("a")])).not.toContain("stale");
    jest.setSystemTime(new Date("2027-03-31T00:00:00Z"));
    expect(await text([vps("a")])).toContain("181 days old");
    expect(await text([vps("a")])).toContain("stale: the prices are more than 180 days old");
  });

  it("prints the enforced budget, or that there is none", async () => {
    expect(await text([vps("a")], { budgetEuros: 100 })).toContain("headroom 24.51 of 100.00 EUR");
    const alone = await violationsOf(monthlyCostIsShown, [vps("a")]);
    expect(alone.violations.join()).toContain("no budget is enforced");
  });

  it("forgets the claims of another stack", async () => {
    expect(await text([claim("c", "10Gi")])).toContain("volume of c (10 GB)");
    expect(await text([vps("a")])).not.toContain("volume");
  });
});
