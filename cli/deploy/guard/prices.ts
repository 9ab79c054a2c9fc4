import { type Bill, totalEuros } from "../../../config/model/cost/bill";
import {
  hetznerBillables,
  type HetznerResource,
} from "../../../config/model/cost/hetznerBillables";
import { hetznerPrices } from "../../../config/model/cost/hetznerPrices";
import { priceAgeDays, maximumPriceAgeDays } from "../../../config/model/cost/lookup";
import {
  outdatedDateNotes,
  type OwnCosts,
  ownCostsOf,
  ownersBill,
  serverEuros,
} from "../../../config/model/cost/ownersBill";
import { orderDates } from "../../../config/model/cost/serverOrder";
import { orderedLoadBalancers } from "../../../policies/read/orderedLoadBalancers";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { valueAtPath } from "../../../base/values";
import { unknownValue } from "../../../base/pulumi/engineValues";
import { isReplacedOrDeleted, type Plan, type PlannedResource, type ResourceState } from "./plan";
import { readableResources, requestedVolumes } from "./volumeClaims";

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
    parent: state.parent,
    type,
    name,
    read: (...path) => {
      const value = valueAtPath(state.inputs, path);
      return value === unknownValue ? undefined : { value };
    },
    hasManagedIpv4: sources.some((urn) => urn.includes(`$${resourceType.primaryIp}::`)),
  };
}

const ownCostsIn = (plan: Plan): OwnCosts => plan.ownCosts ?? ownCostsOf(undefined);

interface PlannedBill extends Bill {
  readonly unknown: readonly string[];
  readonly notes: readonly string[];
}

function billOf(plan: Plan, moment: "before" | "after"): PlannedBill {
  const readings = [
    ...plan.resources.flatMap((resource) => {
      const state = resource[moment];
      return state === undefined ? [] : hetznerBillables(hetznerResource(resource, state));
    }),
    ...orderedLoadBalancers(readableResources(plan, moment)),
    ...requestedVolumes(plan, moment),
  ];
  const billables = readings.flatMap((reading) => reading.billables);
  return {
    ...ownersBill(billables, ownCostsIn(plan)),
    unknown: readings.flatMap(({ unknown }) => unknown),
    notes: outdatedDateNotes(billables),
  };
}

/** Monthly net cost in euros, including the volumes and load balancers that the plan requests from Kubernetes. */
export interface PlanCost {
  readonly before: number;
  readonly after: number;
  /** Resources whose price or size is unknown before or after the plan. */
  readonly missing: readonly string[];
  /** Advice on settings that have no effect after the plan. */
  readonly notes: readonly string[];
  /** Date and age of the price table if it is outdated. */
  readonly staleness?: string;
}

/** @param today ISO 8601 */
export function planCost(plan: Plan, today: string): PlanCost {
  const [before, after] = [billOf(plan, "before"), billOf(plan, "after")];
  const days = priceAgeDays(hetznerPrices, today);
  return {
    ...(days > maximumPriceAgeDays && { staleness: `of ${hetznerPrices.asOf}, ${days} days old` }),
    before: totalEuros(before.lines),
    after: totalEuros(after.lines),
    notes: after.notes,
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
  plan: Plan,
  today: string,
): PriceLoss | "unknown" | undefined {
  const { type, name, before, after, action, changed } = resource;
  if (type !== resourceType.server || before === undefined) return undefined;
  const isResized = action === "update" && changed.includes("serverType");
  if (!isResized && !isReplacedOrDeleted(resource)) return undefined;
  const orderedToday = ({ inputs }: ResourceState) =>
    ({
      kind: "server",
      name,
      serverType: String(inputs["serverType"]),
      location: String(inputs["location"]),
      orderedOn: today,
      hasBackups: inputs["backups"] === true,
    }) as const;
  // A server without a date can still hold a price. It is at least as old as its entry in the state.
  const { orderedOn = before.created } = orderDates(before.inputs["labels"]);
  const [held, sameToday, renewed] = serverEuros(
    [{ ...orderedToday(before), orderedOn }, orderedToday(before), orderedToday(after ?? before)],
    ownCostsIn(plan),
  );
  if (held === undefined || sameToday === undefined) return "unknown";
  if (held >= sameToday) return undefined;
  return renewed === undefined ? "unknown" : { heldEuros: held, newEuros: renewed };
}
