import type { z } from "zod";
import { valueAt } from "../../../base/values";
import type { policySchema } from "../../sections/policy";
import { hetznerPrices } from "./hetznerPrices";
import { loadBalancerPrice, serverPrice } from "./lookup";
import { regionOf } from "./regions";
import { type Bill, createBill, totalEuros } from "./bill";
import type { Billable } from "./billable";

/** What the owner states about the costs. */
export interface OwnCosts {
  readonly homeEuros: number;
  readonly serverEuros: Readonly<Record<string, number>>;
  readonly trafficTb: number;
}

/** For the commands. The policy pack gets the same values as the settings of its rule. */
export function ownCostsOf(policy: z.output<typeof policySchema> | undefined): OwnCosts {
  const rule = policy?.rules["monthly-cost-is-within-budget"];
  const amount = (key: string): number => Number(valueAt(rule, key) ?? 0) || 0;
  const prices = valueAt(rule, "serverEuros") as OwnCosts["serverEuros"] | undefined;
  return {
    homeEuros: amount("homeEuros"),
    trafficTb: amount("trafficTb"),
    serverEuros: policy?.serverEuros ?? prices ?? {},
  };
}

type Server = Extract<Billable, { kind: "server" }>;

type Rented = Extract<Billable, { kind: "server" | "loadBalancer" }>;

const isRented = (item: Billable): item is Rented =>
  item.kind === "server" || item.kind === "loadBalancer";

const priceKey = (item: Rented): string =>
  `${item.kind === "server" ? item.serverType : item.type} in ${item.location}`;
const hasPrice = (server: Server): boolean => serverPrice(hetznerPrices, server) !== undefined;

/**
 * A server whose type had no price on its order date was changed since then, and costs today's price. This holds
 * only in the US: for other regions, the table has no older prices.
 */
const atValidPrice = (server: Server): Server =>
  hasPrice(server) || regionOf(server.location) !== "us"
    ? server
    : { ...server, orderedOn: undefined };

/** Whether `orderedOn` names a day for which only the owner can state the price. */
const namesOlderOrder = (server: Server): boolean =>
  !hasPrice(atValidPrice({ ...server, orderedOn: server.outdatedDate ?? server.orderedOn }));

/** Adds the owner's prices. One that is stated for an older order does not apply to a newer server of that type. */
function withOwnPrices(billables: readonly Billable[], own: OwnCosts): readonly Billable[] {
  const olderOrders = new Set(
    billables.flatMap((item) =>
      item.kind === "server" && namesOlderOrder(item) ? priceKey(item) : [],
    ),
  );
  return billables.map((item) => {
    if (!isRented(item)) return item;
    const monthlyEuros = own.serverEuros[priceKey(item)];
    if (item.kind === "loadBalancer") return { ...item, monthlyEuros };
    const server = { ...item, trafficTb: own.trafficTb };
    const isNewerOrder = olderOrders.has(priceKey(item)) && hasPrice(server);
    return isNewerOrder ? server : atValidPrice({ ...server, monthlyEuros });
  });
}

/** Keys of `serverEuros` for the servers and load balancers without a price. */
export function missingPrices(billables: readonly Billable[], own: OwnCosts): readonly string[] {
  const isPriced = (item: Rented): boolean =>
    item.kind === "server" ? hasPrice(item) : loadBalancerPrice(hetznerPrices, item) !== undefined;
  const unpriced = withOwnPrices(billables, own)
    .filter(isRented)
    .filter((item) => !isPriced(item));
  // No key names "the default location".
  return [...new Set(unpriced.filter(({ location }) => /^\w+$/.test(location)).map(priceKey))];
}

/** The bill at Hetzner's prices, with the owner's prices and the cost of the home site. */
export function ownersBill(billables: readonly Billable[], own: OwnCosts): Bill {
  const home = {
    kind: "site",
    name: "electricity and line, as configured",
    site: "home",
    monthlyEuros: own.homeEuros,
  } as const;
  const priced = withOwnPrices(billables, own);
  return createBill([...priced, ...(own.homeEuros > 0 ? [home] : [])], hetznerPrices);
}

/** The monthly price of each server with its backups; undefined for one without a price. */
export const serverEuros = (
  servers: readonly Server[],
  own: OwnCosts,
): readonly (number | undefined)[] =>
  withOwnPrices(servers, { ...own, trafficTb: 0 }).map((server) => {
    const { lines, unpriced } = createBill([server], hetznerPrices);
    return unpriced.length === 0 ? totalEuros(lines) : undefined;
  });

/** The advice for each server that was ordered after the `orderedOn` of its node. */
export const outdatedDateNotes = (billables: readonly Billable[]): readonly string[] =>
  billables.flatMap((item) =>
    item.kind === "server" && item.outdatedDate !== undefined
      ? `node '${item.name}': orderedOn is older than the server's order of ${item.orderedOn ?? ""}, got ${item.outdatedDate}. ` +
        "Fix: remove it, and a price of that day in serverEuros: the offline preview still uses them"
      : [],
  );
