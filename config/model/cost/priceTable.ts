/** Regions with their own prices. */
export type PriceRegion = "eu" | "us" | "ap";

/** A net price in the currency of its source. */
export type Money =
  | { readonly currency: "EUR"; readonly amount: number }
  | { readonly currency: "USD"; readonly amount: number };

interface Row {
  readonly regions: readonly PriceRegion[] | "everywhere";
  readonly price: Money;
  /** Source of the price. */
  readonly source: string;
}

interface TypedRow extends Row {
  readonly type: string;
}

/** Monthly price of a server without backups and IPv4 address. */
export interface ServerPrice extends TypedRow {
  /** First order date of this price, ISO 8601. Default: no limit. */
  readonly from?: string;
  /** Included outgoing traffic per month in TB, if known. */
  readonly includedTrafficTb?: number;
}

/** Collected prices. An item without a row has no known price, because prices differ between locations. */
export interface PriceTable {
  /** Date of the collection, ISO 8601. */
  readonly asOf: string;
  /** Converts prices whose source has only dollars. */
  readonly eurosPerDollar: { readonly rate: number; readonly source: string };
  readonly servers: readonly ServerPrice[];
  readonly loadBalancers: readonly TypedRow[];
  /** Price of backups as a share of the server's price. */
  readonly backups: { readonly shareOfServer: number; readonly source: string };
  /** Price of an address, also while no server uses it. */
  readonly primaryIpv4: readonly Row[];
  readonly floatingIpv4: readonly Row[];
  /** Price per GB, also while no server uses the volume. */
  readonly volumeGb: readonly Row[];
  /** Price per GB of compressed size. */
  readonly snapshotGb: readonly Row[];
  /** Price per TB of outgoing traffic above the included volume. */
  readonly trafficTb: readonly Row[];
}
