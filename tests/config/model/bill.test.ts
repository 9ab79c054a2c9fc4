import fc from "../../support/properties";
import { createBill, totalEuros } from "../../../config/model/cost/bill";
import type { Billable } from "../../../config/model/cost/billable";
import { hetznerPrices } from "../../../config/model/cost/hetznerPrices";
import { priceAgeDays, serverPrice } from "../../../config/model/cost/lookup";

const server = (more: Partial<Extract<Billable, { kind: "server" }>> = {}): Billable => ({
  kind: "server",
  name: "one",
  serverType: "cpx31",
  location: "hil",
  hasBackups: false,
  ...more,
});
const address: Billable = { kind: "primaryIpv4", name: "one" };

/** From the price of the CPX31 in both currencies. */
const eurosPerDollar = 62.49 / 73.49;

const cases: readonly {
  readonly of: string;
  readonly billables: readonly Billable[];
  /** Calculated by hand; the comments show the calculation. */
  readonly euros: number;
}[] = [
  { of: "nothing", billables: [], euros: 0 },
  { of: "a new server", billables: [server()], euros: 62.49 },
  // 24.99 USD × 0.850320 = 21.2495
  {
    of: "a server at its old price",
    billables: [server({ orderedOn: "2026-01-03" })],
    euros: 21.2495,
  },
  {
    of: "an order on the last day of the old price",
    billables: [server({ orderedOn: "2026-06-14" })],
    euros: 21.2495,
  },
  {
    of: "an order in the last millisecond of the old price",
    billables: [server({ orderedOn: "2026-06-14T23:59:59.999Z" })],
    euros: 21.2495,
  },
  {
    of: "an order on the first day of the new price",
    billables: [server({ orderedOn: "2026-06-15" })],
    euros: 62.49,
  },
  // 62.49 + 62.49 / 5 = 74.988
  { of: "a new server with backups", billables: [server({ hasBackups: true })], euros: 74.988 },
  // 21.2495 + 4.2499 = 25.4994: backups cost 20 % of the old price
  {
    of: "a server with backups at its old price",
    billables: [server({ orderedOn: "2026-01-03", hasBackups: true })],
    euros: 25.4994,
  },
  // 2 × 74.988 + 2 × 0.50 = 150.976
  {
    of: "the two VPS of prod, ordered today",
    billables: [
      ...["a", "b"].map((name) => server({ name, hasBackups: true })),
      ...["a", "b"].map((name): Billable => ({ ...address, name })),
    ],
    euros: 150.976,
  },
  // 2 × 25.4994 + 2 × 0.50 = 51.9988
  {
    of: "the two VPS of prod at their old prices",
    billables: [
      ...["a", "b"].map((name) => server({ name, hasBackups: true, orderedOn: "2026-01-03" })),
      ...["a", "b"].map((name): Billable => ({ ...address, name })),
    ],
    euros: 51.9988,
  },
  // 37.49 × 0.850320 = 31.8785
  { of: "a CPX21", billables: [server({ serverType: "cpx21" })], euros: 31.8785 },
  // 141.49 × 0.850320 = 120.3117
  { of: "a CPX41", billables: [server({ serverType: "cpx41" })], euros: 120.3117 },
  // 50.99 × 0.850320 = 43.3578
  {
    of: "a CCX13 in Ashburn",
    billables: [server({ serverType: "ccx13", location: "ash" })],
    euros: 43.3578,
  },
  // 102.99 × 0.850320 = 87.5744
  { of: "a CCX23", billables: [server({ serverType: "ccx23" })], euros: 87.5744 },
  // 3 × 10 × 0.0572 = 1.716
  {
    of: "three of the smallest volumes",
    billables: ["a", "b", "c"].map((name): Billable => ({ kind: "volume", name, sizeGb: 10 })),
    euros: 1.716,
  },
  // 2.5 × 0.0143 = 0.03575
  {
    of: "a snapshot",
    billables: [{ kind: "snapshot", name: "talos", sizeGb: 2.5 }],
    euros: 0.03575,
  },
  // 3.50 × 0.850320 = 2.9761
  { of: "a floating IPv4", billables: [{ kind: "floatingIpv4", name: "f" }], euros: 2.9761 },
  {
    of: "an LB11 in Falkenstein",
    billables: [{ kind: "loadBalancer", name: "lb", type: "lb11", location: "fsn1" }],
    euros: 7.49,
  },
  { of: "included traffic", billables: [server({ trafficTb: 3 })], euros: 62.49 },
  // 62.49 + (5 - 3) × 1.20 × 0.850320 = 62.49 + 2.0408
  {
    of: "traffic of two TB above the included volume",
    billables: [server({ trafficTb: 5 })],
    euros: 64.5308,
  },
  {
    of: "the costs of the home site",
    billables: [{ kind: "site", name: "electricity", site: "home", monthlyEuros: 41.3 }],
    euros: 41.3,
  },
];

describe("createBill", () => {
  it.each(cases)("returns $euros EUR for $of", ({ billables, euros }) => {
    const { lines, unpriced } = createBill(billables, hetznerPrices);

    expect(unpriced).toEqual([]);
    expect(totalEuros(lines)).toBeCloseTo(euros, 3);
  });

  it.each<{ readonly of: string; readonly billable: Billable; readonly unpriced: string }>([
    {
      of: "an unlisted server type",
      billable: server({ serverType: "cpx51" }),
      unpriced: "server one (cpx51 in hil)",
    },
    {
      of: "a server type in another region",
      billable: server({ location: "fsn1" }),
      unpriced: "server one (cpx31 in fsn1)",
    },
    {
      of: "an unknown location",
      billable: server({ location: "constructor" }),
      unpriced: "server one (cpx31 in constructor)",
    },
    {
      of: "an order date without a listed price",
      billable: server({ serverType: "cpx21", orderedOn: "2026-06-14" }),
      unpriced: "server one (cpx21 in hil, ordered 2026-06-14)",
    },
    {
      of: "an LB11 in Hillsboro",
      billable: { kind: "loadBalancer", name: "lb", type: "lb11", location: "hil" },
      unpriced: "load balancer lb (lb11 in hil)",
    },
    {
      of: "an LB21",
      billable: { kind: "loadBalancer", name: "lb", type: "lb21", location: "fsn1" },
      unpriced: "load balancer lb (lb21 in fsn1)",
    },
  ])("returns $of without a price", ({ billable, unpriced }) => {
    expect(createBill([billable], hetznerPrices)).toEqual({ lines: [], unpriced: [unpriced] });
  });

  it("returns traffic without a price if the included volume is unknown", () => {
    const { lines, unpriced } = createBill(
      [server({ serverType: "ccx13", trafficTb: 1 })],
      hetznerPrices,
    );

    expect(lines.map(({ item }) => item)).toEqual(["server one (ccx13)"]);
    expect(unpriced).toEqual(["traffic of one (1 TB)"]);
  });

  it("returns the price of a new order if it differs", () => {
    const { lines } = createBill(
      [server({ orderedOn: "2026-01-03", hasBackups: true }), server({ name: "new" })],
      hetznerPrices,
    );

    expect(lines.map(({ newOrderEuros }) => newOrderEuros?.toFixed(2))).toEqual([
      "62.49",
      "12.50",
      undefined,
    ]);
  });

  it("returns the same sum for one bill and for several partial bills", async () => {
    const billables = cases.flatMap((entry) => entry.billables);
    const subset = fc.shuffledSubarray(billables);

    await fc.assert(
      fc.property(subset, fc.nat(), (some, cut) => {
        const whole = totalEuros(createBill(some, hetznerPrices).lines);
        const parts = [some.slice(0, cut), some.slice(cut)].map((part) =>
          totalEuros(createBill(part, hetznerPrices).lines),
        );
        expect(parts.reduce((total, part) => total + part, 0)).toBeCloseTo(whole, 6);
      }),
    );
  });
});

describe("hetznerPrices", () => {
  it("converts dollars at the rate of the CPX31", () => {
    expect(hetznerPrices.eurosPerDollar.rate).toBeCloseTo(eurosPerDollar, 10);
    expect(73.49 * hetznerPrices.eurosPerDollar.rate).toBeCloseTo(62.49, 10);
  });

  it("has a source for every price", () => {
    const { servers, loadBalancers, primaryIpv4, floatingIpv4, volumeGb, snapshotGb, trafficTb } =
      hetznerPrices;
    const rows = [
      servers,
      loadBalancers,
      primaryIpv4,
      floatingIpv4,
      volumeGb,
      snapshotGb,
      trafficTb,
    ].flat();

    expect(rows.length).toBeGreaterThan(10);
    for (const { source, price } of rows) {
      expect(source).toMatch(/20\d\d/);
      expect(price.amount).toBeGreaterThan(0);
    }
  });

  it("has the old price only for orders before the increase", async () => {
    const day = fc.date({
      min: new Date("2020-01-01"),
      max: new Date("2030-01-01"),
      noInvalidDate: true,
    });
    const rows = fc.constantFrom(...hetznerPrices.servers);

    await fc.assert(
      fc.property(rows, day, ({ type: serverType, regions }, date) => {
        const location = regions.includes("us") ? "hil" : "fsn1";
        const orderedOn = date.toISOString().slice(0, 10);
        const price = serverPrice(hetznerPrices, { serverType, location, orderedOn });
        const today = serverPrice(hetznerPrices, { serverType, location });
        if (orderedOn >= "2026-06-15") expect(price).toEqual(today);
        else expect(price?.euros).not.toBe(today?.euros);
      }),
    );
  });

  it.each([
    { today: "2026-10-01", days: 0 },
    { today: "2026-10-02T23:59:59Z", days: 1 },
    { today: "2027-10-01", days: 365 },
  ])("has an age of $days days on $today", ({ today, days }) => {
    expect(priceAgeDays(hetznerPrices, today)).toBe(days);
  });
});
