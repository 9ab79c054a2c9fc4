import type { PolicyResource } from "@pulumi/policy";
import { missingPrices, type OwnCosts, ownersBill } from "../../../config/model/cost/ownersBill";
import { moveHome } from "../../read/volumes/attachable";
import { type Bill, totalEuros } from "../../../config/model/cost/bill";
import { ofSite, ofStorage, shownEuros, sites } from "../../read/costSummary";
import { costThresholds, noteCostSettings } from "../../engine/costSettings";
import { costItemsOf, isWholeCost, programCost } from "../../read/programCost";
import { earlierVolumes } from "../../read/volumes/earlierVolumes";
import { contentRule } from "../../engine/contentRule";
import type { Report } from "../../engine/rule";
import { unchecked } from "../../engine/unknown";

/** Tolerance for rounding errors. */
const toleranceEuros = 1e-6;

const parts = [
  {
    subject: "monthly cost",
    eurosOf: ({ lines }: Bill) => totalEuros(lines),
    budget: "budgetEuros",
  },
  ...sites.map((site) => ({
    subject: `monthly cost of site ${site}`,
    eurosOf: (bill: Bill) => ofSite(bill, site),
    budget: `${site}BudgetEuros` as const,
  })),
  { subject: "monthly cost of storage", eurosOf: ofStorage, budget: "storageBudgetEuros" },
] as const;

/** A server or a load balancer without a price is not within the budget. */
function requirePrice(resource: PolicyResource, own: OwnCosts, report: Report): void {
  const [item] = costItemsOf(resource).billables;
  if (item?.kind !== "server" && item?.kind !== "loadBalancer") return;
  if (ownersBill([item], { ...own, trafficTb: 0 }).unpriced.length === 0) return;
  const [key] = missingPrices([item], own);
  const orderedOn = item.kind === "server" ? item.orderedOn?.slice(0, 10) : undefined;
  report({
    subject: `${item.kind === "server" ? "server" : "load balancer"} '${resource.name}'`,
    actual: `has no price${key ? ` as ${key}` : ""}${orderedOn ? `, ordered on ${orderedOn}` : ""}`,
    expected: "a price to compare with the budget",
    fix:
      key === undefined
        ? "set its `location`."
        : `write its price in hybrid:policy of the stack file: serverEuros: {${key}: <EUR a month, net>}`,
    urn: resource.urn,
    isNew: true,
  });
}

/** A larger type, a forgotten server or a lost held price costs money every month. */
export const monthlyCostIsWithinBudget = contentRule(
  {
    name: "monthly-cost-is-within-budget",
    description: "The monthly cost stays within the budget of the stack.",
    severity: "high",
    remediationSteps: "use a smaller type or fewer resources.",
    thresholds: costThresholds,
  },
  (program, settings, report) => {
    noteCostSettings(settings);
    for (const resource of program.resources) requirePrice(resource, settings, report);
    const cost = programCost(program, settings);
    const { bill, volumes } = cost;
    const exceeds = ({ eurosOf, budget }: (typeof parts)[number], of: Bill): boolean =>
      eurosOf(of) > settings[budget] + toleranceEuros;
    const exceeded = parts.filter((part) => exceeds(part, bill));
    // All limits together, because the total contains the others.
    const allowedBy = Object.fromEntries(
      exceeded.map(({ eurosOf, budget }) => [budget, Math.ceil(eurosOf(bill))]),
    );
    const least = isWholeCost(cost) ? "" : "at least ";
    const priced = volumes.counted.filter(({ place }) => place === "vps");
    for (const part of exceeded) {
      report({
        subject: part.subject,
        actual: `is ${least}${shownEuros(part.eurosOf(bill))} EUR`,
        expected: `${shownEuros(settings[part.budget])} EUR at most`,
        allowedBy,
        ...(part.budget === "storageBudgetEuros" && {
          fix: `${moveHome(program.inputs)}request smaller or fewer volumes.`,
        }),
        earlierVolumes: earlierVolumes(priced, "hetzner", (counted) =>
          exceeds(part, programCost(program, settings, { ...volumes, counted }).bill),
        ),
      });
    }
    // `volumes-are-counted` names what the update cannot count either.
    const doubts = volumes.doubts.filter(({ isPending }) => isPending);
    const pending = programCost(program, settings, { ...volumes, doubts }).unknown;
    if (pending.length > 0) throw unchecked(pending);
  },
);
