import { type Money, type PriceRegion, type PriceTable, type ServerPrice } from "./priceTable";
import { regionOf } from "./regions";
import { daysBetween } from "../../../base/values";

/** A price in euros. */
export interface Euros {
  readonly euros: number;
  /** Whether it was converted from dollars. */
  readonly isConverted: boolean;
}

interface RegionalPrice {
  readonly regions: readonly PriceRegion[] | "everywhere";
  readonly price: Money;
}

const isIn = ({ regions }: RegionalPrice, location: string | undefined): boolean => {
  if (regions === "everywhere") return true;
  const region = location === undefined ? undefined : regionOf(location);
  return region !== undefined && regions.includes(region);
};

const toEuros = ({ currency, amount }: Money, { eurosPerDollar }: PriceTable): Euros =>
  currency === "EUR"
    ? { euros: amount, isConverted: false }
    : { euros: amount * eurosPerDollar.rate, isConverted: true };

/** The price for a location; undefined if the table has none. */
export function priceIn(
  table: PriceTable,
  rows: readonly RegionalPrice[],
  location: string | undefined,
): Euros | undefined {
  const row = rows.find((candidate) => isIn(candidate, location));
  return row && toEuros(row.price, table);
}

interface ServerOrder {
  readonly serverType: string;
  readonly location: string;
  /** Date or time of the order, ISO 8601. Default: the newest price. */
  readonly orderedOn?: string | undefined;
  /** Price that the owner states. It overrides the table. */
  readonly monthlyEuros?: number | undefined;
}

/** The newest price that was valid when the server was ordered. */
export function serverPriceRow(
  { servers }: PriceTable,
  { serverType, location, orderedOn }: ServerOrder,
): ServerPrice | undefined {
  return servers
    .filter((row) => row.type === serverType && isIn(row, location))
    .filter(({ from = "" }) => orderedOn === undefined || orderedOn >= from)
    .reduce<ServerPrice | undefined>(
      (newest, row) =>
        newest === undefined || (row.from ?? "") > (newest.from ?? "") ? row : newest,
      undefined,
    );
}

/** The monthly price of a server, also while it is off; undefined if the table has none. */
export function serverPrice(table: PriceTable, order: ServerOrder): Euros | undefined {
  if (order.monthlyEuros !== undefined) return { euros: order.monthlyEuros, isConverted: false };
  const row = serverPriceRow(table, order);
  return row && toEuros(row.price, table);
}

/** The monthly price of a load balancer; undefined if neither the owner nor the table has one. */
export function loadBalancerPrice(
  table: PriceTable,
  { type, location, monthlyEuros }: Omit<ServerOrder, "serverType"> & { readonly type: string },
): Euros | undefined {
  if (monthlyEuros !== undefined) return { euros: monthlyEuros, isConverted: false };
  const rows = table.loadBalancers.filter((row) => row.type === type);
  return priceIn(table, rows, location);
}

/** Default age above which the price table is outdated. */
export const maximumPriceAgeDays = 180;

/** Age of the price table in days. `today` is in ISO 8601. */
export const priceAgeDays = ({ asOf }: PriceTable, today: string): number =>
  daysBetween(asOf, today);
