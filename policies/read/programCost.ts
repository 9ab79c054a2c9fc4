import type { PolicyResource } from "@pulumi/policy";
import type { Bill } from "../../config/model/cost/bill";
import { hetznerBillables, type CostItems } from "../../config/model/cost/hetznerBillables";
import { valueAtPath } from "../../config/base/values";
import { programVolumes, type ProgramVolumes, volumeCosts } from "./volumes/programVolumes";
import { type OrderedLoadBalancer, orderedLoadBalancers } from "./orderedLoadBalancers";
import { currentStack } from "../engine/currentStack";
import type { Program } from "../engine/rule";
import {
  missingPrices,
  outdatedDateNotes,
  type OwnCosts,
  ownersBill,
} from "../../config/model/cost/ownersBill";
import { resourceType } from "../../config/base/pulumi/resourceTypes";
import { known } from "../engine/unknown";

/** Settings that the cost of a program depends on. */
export interface CostSettings extends OwnCosts {
  readonly storageClasses: readonly string[];
}

export interface ProgramCost {
  readonly bill: Bill;
  readonly volumes: ProgramVolumes;
  readonly loadBalancers: readonly OrderedLoadBalancer[];
  /** Advice on settings that no longer have an effect. */
  readonly notes: readonly string[];
  /** Keys of `serverEuros` for the servers and load balancers without a price. */
  readonly missingPrices: readonly string[];
  /** Items whose cost depends on an unknown value. */
  readonly unknown: readonly string[];
  /** Items that no run can price. */
  readonly neverPriced: readonly string[];
}

export const costItemsOf = ({
  opts,
  type,
  name,
  props,
  propertyDependencies,
}: PolicyResource): CostItems =>
  hetznerBillables({
    parent: opts.parent,
    type,
    name,
    read: (...path) => known(() => valueAtPath(props, path)),
    hasManagedIpv4: (propertyDependencies["publicNets"] ?? []).some(
      (source) => source.type === resourceType.primaryIp,
    ),
  });

/** Monthly cost of the program, with the volumes of its claims. */
export function programCost(
  { inputs, resources }: Program,
  { storageClasses, ...own }: CostSettings,
  volumes = programVolumes(inputs, currentStack().statedVolumes, storageClasses),
): ProgramCost {
  // The order of registration varies.
  const inOrder = resources.toSorted((first, second) => first.name.localeCompare(second.name));
  const loadBalancers = orderedLoadBalancers(inputs);
  const readings = [...inOrder.map(costItemsOf), ...loadBalancers, ...volumeCosts(volumes)];
  const billables = readings.flatMap((reading) => reading.billables);
  return {
    volumes,
    loadBalancers,
    notes: outdatedDateNotes(billables),
    bill: ownersBill(billables, own),
    missingPrices: missingPrices(billables, own),
    unknown: readings.flatMap(({ unknown, isNeverPriced }) => (isNeverPriced ? [] : unknown)),
    neverPriced: readings.flatMap(({ unknown, isNeverPriced }) => (isNeverPriced ? unknown : [])),
  };
}

/** Whether the sum of the bill is the whole cost. */
export const isWholeCost = ({
  bill,
  unknown,
  neverPriced,
}: Pick<ProgramCost, "bill" | "unknown" | "neverPriced">): boolean =>
  bill.unpriced.length + unknown.length + neverPriced.length === 0;
