import type { PolicyResource } from "@pulumi/policy";
import type { Bill } from "../../config/model/cost/bill";
import { hetznerBillables, type CostItems } from "../../config/model/cost/hetznerBillables";
import { valueAtPath } from "../../base/values";
import { type OrderedLoadBalancer, orderedLoadBalancers } from "./orderedLoadBalancers";
import { hetznerUse } from "./volumes/coverage";
import { programVolumes, type ProgramVolumes } from "./volumes/programVolumes";
import { volumeCosts } from "./volumes/volumeCosts";
import type { Program } from "../engine/rule";
import {
  missingPrices,
  outdatedDateNotes,
  type OwnCosts,
  ownersBill,
} from "../../config/model/cost/ownersBill";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { known } from "../engine/unknown";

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

/** Monthly cost of the program, with its allowances of volumes. */
export function programCost(
  { inputs, resources }: Program,
  own: OwnCosts,
  volumes = programVolumes(inputs),
): ProgramCost {
  // The order of registration varies.
  const inOrder = resources.toSorted((first, second) => first.name.localeCompare(second.name));
  const loadBalancers = orderedLoadBalancers(inputs);
  const storage = volumeCosts(hetznerUse(inputs, volumes), volumes.doubts);
  const readings = [...inOrder.map(costItemsOf), ...loadBalancers, ...storage];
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
