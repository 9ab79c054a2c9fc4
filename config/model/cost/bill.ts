import { type Euros, loadBalancerPrice, priceIn, serverPrice, serverPriceRow } from "./lookup";
import type { PriceTable } from "./priceTable";
import type { Billable, Site } from "./billable";

/** Category of a line. Only storage has its own budget. */
type Purpose = "compute" | "address" | "storage" | "network" | "site";

export interface BillLine {
  /** Description such as `server talos-vps-cp-0 (cpx31)`. */
  readonly item: string;
  readonly site: Site;
  readonly purpose: Purpose;
  /** Net. */
  readonly monthlyEuros: number;
  /** Whether the price was converted from dollars. */
  readonly isConverted: boolean;
  /** Price of a new order, if it differs. */
  readonly newOrderEuros?: number;
}

export interface Bill {
  readonly lines: readonly BillLine[];
  /** Items without a price in the table. The sum of the lines does not include them. */
  readonly unpriced: readonly string[];
}

type Server = Extract<Billable, { kind: "server" }>;

/** A line, or an item without a price. */
type LineOrUnpriced = BillLine | { readonly unpriced: string };

const createLine = (
  item: string,
  purpose: Purpose,
  { euros, isConverted }: Euros,
  factor = 1,
): BillLine => ({ item, site: "vps", purpose, monthlyEuros: euros * factor, isConverted });

const lineFor = (
  item: string,
  purpose: Purpose,
  price: Euros | undefined,
  factor?: number,
): LineOrUnpriced =>
  price === undefined ? { unpriced: item } : createLine(item, purpose, price, factor);

/** The server, its backups, and traffic above the included volume. */
function serverLines(server: Server, table: PriceTable): readonly LineOrUnpriced[] {
  const { name, serverType, location, orderedOn, hasBackups, trafficTb = 0 } = server;
  const price = serverPrice(table, server);
  const item = `server ${name} (${serverType})`;
  if (price === undefined) {
    const since = orderedOn === undefined ? "" : `, ordered ${orderedOn.slice(0, 10)}`;
    return [{ unpriced: `server ${name} (${serverType} in ${location}${since})` }];
  }
  const today = serverPrice(table, { serverType, location })?.euros ?? price.euros;
  const { shareOfServer } = table.backups;
  const newOrder = (factor: number): Pick<BillLine, "newOrderEuros"> =>
    today === price.euros ? {} : { newOrderEuros: today * factor };
  return [
    { ...createLine(item, "compute", price), ...newOrder(1) },
    ...(hasBackups
      ? [
          {
            ...createLine(`backups of ${name}`, "compute", price, shareOfServer),
            ...newOrder(shareOfServer),
          },
        ]
      : []),
    ...(trafficTb === 0 ? [] : trafficLines(server, trafficTb, table)),
  ];
}

function trafficLines(
  server: Server,
  trafficTb: number,
  table: PriceTable,
): readonly LineOrUnpriced[] {
  const included = serverPriceRow(table, server)?.includedTrafficTb;
  const item = `traffic of ${server.name} (${trafficTb} TB)`;
  if (included === undefined) return [{ unpriced: item }];
  const above = Math.max(0, trafficTb - included);
  if (above === 0) return [];
  return [lineFor(item, "network", priceIn(table, table.trafficTb, server.location), above)];
}

function linesFor(billable: Billable, table: PriceTable): readonly LineOrUnpriced[] {
  switch (billable.kind) {
    case "server":
      return serverLines(billable, table);
    case "primaryIpv4": {
      const price = priceIn(table, table.primaryIpv4, billable.location);
      return [lineFor(`primary IPv4 ${billable.name}`, "address", price)];
    }
    case "floatingIpv4": {
      const price = priceIn(table, table.floatingIpv4, billable.location);
      return [lineFor(`floating IPv4 ${billable.name}`, "address", price)];
    }
    case "volume": {
      const price = priceIn(table, table.volumeGb, undefined);
      const { name, sizeGb, remark } = billable;
      const item = `volume ${name} (${sizeGb} GB${remark === undefined ? "" : `, ${remark}`})`;
      return [lineFor(item, "storage", price, sizeGb)];
    }
    case "allowance": {
      const price = priceIn(table, table.volumeGb, undefined);
      const { name, count, totalGiB, sizeGb } = billable;
      const room = `${count} ${count === 1 ? "volume" : "volumes"} with ${totalGiB} GiB`;
      return [
        lineFor(`allowance of ${name} (${room}: up to ${sizeGb} GB)`, "storage", price, sizeGb),
      ];
    }
    case "snapshot": {
      const price = priceIn(table, table.snapshotGb, undefined);
      return [lineFor(`snapshot ${billable.name}`, "storage", price, billable.sizeGb)];
    }
    case "loadBalancer": {
      const { name, type, location } = billable;
      const item = `load balancer ${name} (${type} in ${location})`;
      return [lineFor(item, "network", loadBalancerPrice(table, billable))];
    }
    case "site": {
      const { name, site, monthlyEuros } = billable;
      return [{ item: name, site, purpose: "site", monthlyEuros, isConverted: false }];
    }
  }
}

/** Calculates the monthly cost of all items, in their order. */
export function createBill(billables: readonly Billable[], table: PriceTable): Bill {
  const all = billables.flatMap((billable) => linesFor(billable, table));
  return {
    lines: all.flatMap((entry) => ("unpriced" in entry ? [] : [entry])),
    unpriced: all.flatMap((entry) => ("unpriced" in entry ? [entry.unpriced] : [])),
  };
}

/** The monthly sum of the lines in euros. */
export const totalEuros = (lines: readonly BillLine[]): number =>
  lines.reduce((total, { monthlyEuros }) => total + monthlyEuros, 0);
