import { hetznerPrices } from "./hetznerPrices";
import { serverPrice } from "./lookup";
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

const priceKey = ({ serverType, location }: Server): string => `${serverType} in ${location}`;
const hasPrice = (server: Server): boolean => serverPrice(hetznerPrices, server) !== undefined;

/**
 * A server whose type had no price on its order date was changed since then, and costs today's price. This holds
 * only in the US: for other regions, the table has no older prices.
 */
const atValidPrice = (server: Server): Server =>
  hasPrice(server) || regionOf(server.location) !== "us"
    ? server
    : { ...server, orderedOn: undefined };

const withOwnPrice = (server: Server, { serverEuros, trafficTb }: OwnCosts): Server =>
  atValidPrice({ ...server, trafficTb, monthlyEuros: serverEuros[priceKey(server)] });

/** Keys of `serverEuros` for the servers without a price. */
export const missingPrices = (billables: readonly Billable[], own: OwnCosts): readonly string[] => [
  ...new Set(
    billables
      .flatMap((one) => (one.kind === "server" ? [withOwnPrice(one, own)] : []))
      .filter((server) => !hasPrice(server) && regionOf(server.location) !== undefined)
      .map(priceKey),
  ),
];

/** The bill at Hetzner's prices, with the owner's prices and the cost of the home site. */
export function ownersBill(billables: readonly Billable[], own: OwnCosts): Bill {
  const home = {
    kind: "site",
    name: "electricity and line, as configured",
    site: "home",
    monthlyEuros: own.homeEuros,
  } as const;
  const priced = billables.map((one) => (one.kind === "server" ? withOwnPrice(one, own) : one));
  return createBill([...priced, ...(own.homeEuros > 0 ? [home] : [])], hetznerPrices);
}
