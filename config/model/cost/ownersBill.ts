import { hetznerPrices } from "./hetznerPrices";
import { loadBalancerPrice, serverPrice } from "./lookup";
import { regionOf } from "./regions";
import { type Bill, createBill } from "./bill";
import type { Billable } from "./billable";

/** What the owner states about the costs. */
export interface OwnCosts {
  readonly homeEuros: number;
  readonly serverEuros: Readonly<Record<string, number>>;
  readonly trafficTb: number;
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

function withOwnPrice(item: Rented, { serverEuros, trafficTb }: OwnCosts): Rented {
  const monthlyEuros = serverEuros[priceKey(item)];
  if (item.kind === "loadBalancer") return { ...item, monthlyEuros };
  return atValidPrice({ ...item, trafficTb, monthlyEuros });
}

/** Keys of `serverEuros` for the servers and load balancers without a price. */
export function missingPrices(billables: readonly Billable[], own: OwnCosts): readonly string[] {
  const isPriced = (item: Rented): boolean =>
    item.kind === "server" ? hasPrice(item) : loadBalancerPrice(hetznerPrices, item) !== undefined;
  const unpriced = billables.filter(isRented).filter((item) => !isPriced(withOwnPrice(item, own)));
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
  const priced = billables.map((item) => (isRented(item) ? withOwnPrice(item, own) : item));
  return createBill([...priced, ...(own.homeEuros > 0 ? [home] : [])], hetznerPrices);
}
