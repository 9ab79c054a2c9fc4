import { type Bill, totalEuros } from "../../../config/model/cost/bill";
import { ofSite, ofStorage, shownEuros, sites } from "../../read/costSummary";
import { costThresholds, noteCostSettings } from "../../engine/costSettings";
import { programCost } from "../../read/programCost";
import { earlierVolumes } from "../../read/volumes/earlierVolumes";
import { stackRule } from "../../engine/rule";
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

/** A larger type, a forgotten server or a lost held price costs money every month. */
export const monthlyCostIsWithinBudget = stackRule(
  {
    name: "monthly-cost-is-within-budget",
    description: "The monthly cost stays within the budget of the stack.",
    severity: "high",
    remediationSteps: "use a smaller type or fewer resources.",
    thresholds: costThresholds,
  },
  (resources, settings, report) => {
    noteCostSettings(settings);
    const { bill, unknown, volumes } = programCost(resources, settings);
    const exceeds = ({ eurosOf, budget }: (typeof parts)[number], of: Bill): boolean =>
      eurosOf(of) > settings[budget] + toleranceEuros;
    const exceeded = parts.filter((part) => exceeds(part, bill));
    // All limits together, because the total contains the others.
    const allowedBy = Object.fromEntries(
      exceeded.map(({ eurosOf, budget }) => [budget, Math.ceil(eurosOf(bill))]),
    );
    const least = bill.unpriced.length + unknown.length > 0 ? "at least " : "";
    const priced = volumes.counted.filter(({ place }) => place === "vps");
    for (const part of exceeded) {
      report({
        subject: part.subject,
        actual: `is ${least}${shownEuros(part.eurosOf(bill))} EUR`,
        expected: `${shownEuros(settings[part.budget])} EUR at most`,
        allowedBy,
        earlierVolumes: earlierVolumes(priced, "hetzner", (counted) =>
          exceeds(part, programCost(resources, settings, { ...volumes, counted }).bill),
        ),
      });
    }
    // A missing price is no violation, and `volumes-are-counted` names what the update cannot count either.
    const doubts = volumes.doubts.filter(({ isPending }) => isPending);
    const pending = programCost(resources, settings, { ...volumes, doubts }).unknown;
    if (pending.length > 0) throw unchecked(pending);
  },
);
