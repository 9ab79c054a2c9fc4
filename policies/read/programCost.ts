import type { PolicyResource } from "@pulumi/policy";
import { createBill, type Bill } from "../../config/cost/bill";
import { hetznerBillables, type CostItems } from "../../config/cost/hetznerBillables";
import { claimedVolumes } from "../../config/cost/volumeLedger";
import { programVolumes } from "./hetznerVolumes";
import { hetznerPrices } from "../../config/prices/hetzner";
import { resourceType } from "../../config/resourceTypes";
import { serverPrice } from "../../config/prices/lookup";
import { regionOf } from "../../config/prices/regions";
import type { Billable } from "../../config/cost/billable";
import { known } from "../engine/unknown";

/** Settings that the cost of a program depends on. */
export interface CostSettings {
  readonly storageClasses: readonly string[];
  readonly homeEuros: number;
  readonly serverEuros: Readonly<Record<string, number>>;
  readonly trafficTb: number;
}

interface ProgramCost {
  readonly bill: Bill;
  /** Keys of `serverEuros` for the servers without a price. */
  readonly missingPrices: readonly string[];
  /** Items whose cost depends on an unknown value. */
  readonly unknown: readonly string[];
}

/** The value at a path through maps and lists. Reads no other property, because unknown ones throw. */
const valueAlong = (value: unknown, path: readonly (string | number)[]): unknown =>
  path.reduce<unknown>(
    (current, key) =>
      typeof current === "object" && current !== null
        ? (current as Readonly<Record<string | number, unknown>>)[key]
        : undefined,
    value,
  );

const readingOf = ({ type, name, props, propertyDependencies }: PolicyResource): CostItems =>
  hetznerBillables({
    type,
    name,
    read: (...path) => known(() => valueAlong(props, path)),
    hasManagedIpv4: (propertyDependencies["publicNets"] ?? []).some(
      (source) => source.type === resourceType.primaryIp,
    ),
  });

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

/** Monthly cost of the program, with the volumes of its claims. */
export function programCost(
  resources: readonly PolicyResource[],
  { storageClasses, homeEuros, serverEuros, trafficTb }: CostSettings,
): ProgramCost {
  // The order of registration varies.
  const inOrder = resources.toSorted((one, other) => one.name.localeCompare(other.name));
  const readings = [...inOrder.map(readingOf), ...claimedVolumes(programVolumes, storageClasses)];
  const billables = readings.flatMap((reading) =>
    reading.billables.map((billable) =>
      billable.kind === "server"
        ? atValidPrice({ ...billable, trafficTb, monthlyEuros: serverEuros[priceKey(billable)] })
        : billable,
    ),
  );
  const home = {
    kind: "site",
    name: "electricity and line, as configured",
    site: "home",
    monthlyEuros: homeEuros,
  } as const;
  const unpriced = billables
    .filter((billable) => billable.kind === "server")
    .filter((server) => !hasPrice(server) && regionOf(server.location) !== undefined);
  const items = [...billables, ...(homeEuros > 0 ? [home] : [])];
  return {
    bill: createBill(items, hetznerPrices),
    missingPrices: [...new Set(unpriced.map(priceKey))],
    unknown: readings.flatMap(({ unknown }) => unknown),
  };
}
