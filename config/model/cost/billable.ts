/** An item with a monthly price. All kinds except for `site` are from Hetzner. */
export type Billable =
  | {
      readonly kind: "server";
      readonly name: string;
      readonly serverType: string;
      readonly location: string;
      /** Date of the order, ISO 8601. Default: the newest price. */
      readonly orderedOn?: string | undefined;
      /** `orderedOn` of its node, if the server was ordered later. */
      readonly outdatedDate?: string | undefined;
      /** Price that the owner states, without backups. Default: that of the table. */
      readonly monthlyEuros?: number | undefined;
      readonly hasBackups: boolean;
      /** Outgoing traffic per month in TB. Default: not more than the included volume. */
      readonly trafficTb?: number;
    }
  | { readonly kind: "primaryIpv4"; readonly name: string; readonly location?: string }
  | { readonly kind: "floatingIpv4"; readonly name: string; readonly location?: string }
  | {
      readonly kind: "volume";
      readonly name: string;
      readonly sizeGb: number;
      /** Shown after the size. */
      readonly remark?: string;
    }
  /** Room for claims, with the billed size of its most expensive use. */
  | {
      readonly kind: "allowance";
      readonly name: string;
      readonly count: number;
      readonly totalGiB: number;
      readonly sizeGb: number;
    }
  | { readonly kind: "snapshot"; readonly name: string; readonly sizeGb: number }
  | {
      readonly kind: "loadBalancer";
      readonly name: string;
      readonly type: string;
      readonly location: string;
      /** Price that the owner states. Default: that of the table. */
      readonly monthlyEuros?: number | undefined;
    }
  /** Costs of a site that the owner configures, such as electricity. */
  | {
      readonly kind: "site";
      readonly name: string;
      readonly site: Site;
      readonly monthlyEuros: number;
    };

export type Site = "vps" | "home";
