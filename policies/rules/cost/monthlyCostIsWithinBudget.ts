import { totalEuros } from "../../../config/cost/bill";
import { ofSite, ofStorage, shownEuros, sites } from "../../read/costSummary";
import { costThresholds, noteCostSettings } from "../../engine/costSettings";
import { programCost } from "../../read/programCost";
import { stackRule } from "../../engine/rule";
import { unchecked } from "../../engine/unknown";

/** Tolerance for rounding errors. */
const toleranceEuros = 1e-6;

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
    const { bill, unknown } = programCost(resources, settings);
    const parts = [
      { subject: "monthly cost", euros: totalEuros(bill.lines), budget: "budgetEuros" },
      ...sites.map((site) => ({
        subject: `monthly cost of site ${site}`,
        euros: ofSite(bill, site),
        budget: `${site}BudgetEuros` as const,
      })),
      { subject: "monthly cost of storage", euros: ofStorage(bill), budget: "storageBudgetEuros" },
    ] as const;
    const exceeded = parts.filter(({ euros, budget }) => euros > settings[budget] + toleranceEuros);
    // All limits together, because the total contains the others.
    const allowedBy = Object.fromEntries(
      exceeded.map(({ euros, budget }) => [budget, Math.ceil(euros)]),
    );
    for (const { subject, euros, budget } of exceeded) {
      const actual = `is ${bill.unpriced.length > 0 ? "at least " : ""}${shownEuros(euros)} EUR`;
      const expected = `${shownEuros(settings[budget])} EUR at most`;
      report({ subject, actual, expected, allowedBy });
    }
    // A missing price is no violation. `monthly-cost-is-shown` lists it.
    if (unknown.length > 0) throw unchecked(unknown);
  },
);
