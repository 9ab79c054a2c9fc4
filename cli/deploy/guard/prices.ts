import { createBill, type Bill, totalEuros } from "../../../config/model/cost/bill";
import {
  hetznerBillables,
  type HetznerResource,
  orderedOnLabel,
} from "../../../config/model/cost/hetznerBillables";
import { hetznerPrices } from "../../../config/model/cost/hetznerPrices";
import { priceAgeDays, serverPrice, maximumPriceAgeDays } from "../../../config/model/cost/lookup";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { valueAtPath } from "../../../config/base/values";
import { unknownValue } from "../../../config/base/pulumi/engineValues";
import type { Plan, PlannedResource, ResourceState } from "./plan";
import { requestedVolumes } from "./volumeClaims";

const addressOf = (state: ResourceState | undefined): unknown =>
  valueAtPath(state?.inputs, ["publicNets", 0, "ipv4"]);

function hetznerResource(
  { name, type, after }: PlannedResource,
  state: ResourceState,
): HetznerResource {
  // An imported server has no dependencies until the next deployment.
  const keepsAddress = addressOf(state) !== undefined && addressOf(state) === addressOf(after);
  const sources = (keepsAddress ? after : state)?.propertyDependencies["publicNets"] ?? [];
  return {
    type,
    name,
    read: (...path) => {
      const value = valueAtPath(state.inputs, path);
      return value === unknownValue ? undefined : { value };
    },
    hasManagedIpv4: sources.some((urn) => urn.includes(`$${resourceType.primaryIp}::`)),
  };
}

/** The day of a server's order: its label, or the day on which it was added to the state. */
function orderedOn({ inputs, created }: ResourceState): string | undefined {
  const label = valueAtPath(inputs, ["labels", orderedOnLabel]);
  return typeof label === "string" && label !== unknownValue ? label : created;
}

/** Whether a server gets the current price: it is created, replaced, or its type changes. */
const isNewOrder = ({ action, isImported, changed }: PlannedResource): boolean =>
  (action === "create" && !isImported) ||
  action === "replace" ||
  (action === "update" && changed.includes("serverType"));

/** Servers that the plan orders although their `orderedOn` is set. */
export const outdatedOrderDates = ({ resources }: Plan): readonly string[] =>
  resources
    .filter((resource) => resource.type === resourceType.server && isNewOrder(resource))
    .filter(({ after }) => valueAtPath(after?.inputs, ["labels", orderedOnLabel]) !== undefined)
    .map(({ name }) => name);

function billOf(
  plan: Plan,
  moment: "before" | "after",
  today: string,
): Bill & { unknown: string[] } {
  const readings = plan.resources.flatMap((resource) => {
    const state = resource[moment];
    if (state === undefined) return [];
    const { billables, unknown } = hetznerBillables(hetznerResource(resource, state));
    const day =
      moment === "after" && isNewOrder(resource) ? today : orderedOn(resource.before ?? state);
    const dated = billables.map((billable) =>
      billable.kind === "server" ? { ...billable, orderedOn: day } : billable,
    );
    return { unknown, billables: dated };
  });
  const all = [...readings, ...requestedVolumes(plan, moment)];
  return {
    ...createBill(
      all.flatMap(({ billables }) => billables),
      hetznerPrices,
    ),
    unknown: all.flatMap(({ unknown }) => [...unknown]),
  };
}

/** Monthly net cost in euros, including the volumes that the plan requests from Kubernetes. */
export interface PlanCost {
  readonly before: number;
  readonly after: number;
  /** Resources whose price or size is unknown before or after the plan. */
  readonly missing: readonly string[];
  /** Date and age of the price table if it is outdated. */
  readonly staleness?: string;
}

/** @param today ISO 8601; new orders get the price of this day */
export function planCost(plan: Plan, today: string): PlanCost {
  const [before, after] = [billOf(plan, "before", today), billOf(plan, "after", today)];
  const days = priceAgeDays(hetznerPrices, today);
  return {
    ...(days > maximumPriceAgeDays && { staleness: `of ${hetznerPrices.asOf}, ${days} days old` }),
    before: totalEuros(before.lines),
    after: totalEuros(after.lines),
    missing: [
      ...new Set([...before.unpriced, ...before.unknown, ...after.unpriced, ...after.unknown]),
    ],
  };
}

/** Monthly price of a server before and after a new order, including its backups. */
interface PriceLoss {
  readonly heldEuros: number;
  readonly newEuros: number;
}

/**
 * The lower price that a server loses with this plan.
 *
 * @returns undefined if it loses none, and "unknown" if the price table lacks a price
 */
export function priceLoss(
  resource: PlannedResource,
  today: string,
): PriceLoss | "unknown" | undefined {
  const { type, before, after, action } = resource;
  if (type !== resourceType.server || before === undefined || action === "create") return undefined;
  if (!isNewOrder(resource) && action !== "delete") return undefined;
  const monthly = (state: ResourceState, day: string | undefined): number | undefined => {
    const order = {
      serverType: String(state.inputs["serverType"]),
      location: String(state.inputs["location"]),
    };
    const price = serverPrice(hetznerPrices, { ...order, orderedOn: day })?.euros;
    const share = state.inputs["backups"] === true ? hetznerPrices.backups.shareOfServer : 0;
    return price === undefined ? undefined : price * (1 + share);
  };
  const held = monthly(before, orderedOn(before));
  const sameToday = monthly(before, today);
  if (held === undefined || sameToday === undefined) return "unknown";
  if (held >= sameToday) return undefined;
  const renewed = monthly(after ?? before, today);
  return renewed === undefined ? "unknown" : { heldEuros: held, newEuros: renewed };
}
