import type { ResourceValidationPolicy, StackValidationPolicy } from "@pulumi/policy";
import { costSummary, roundedTotal } from "../../read/costSummary";
import { budgetOf, defaultCostSettings, takeCostSettings } from "../../engine/costSettings";
import { type Exempting, exemptionsSchema, isExempt, noteExpired } from "../../engine/exemptions";
import { programInputs } from "../../engine/program";
import { priceAgeDays } from "../../../config/model/cost/lookup";
import { hetznerPrices } from "../../../config/model/cost/hetznerPrices";
import { programContents } from "../../read/contents/programContents";
import { isWholeCost, programCost } from "../../read/programCost";
import { reportFact } from "../../../config/run/runFacts";

const subject = "monthly cost";

/**
 * Prints the monthly cost in every preview. Nothing violates it. It reads the inputs of each resource
 * too, because only they contain the claims of volumes.
 */
export const monthlyCostIsShown: ResourceValidationPolicy & StackValidationPolicy = {
  name: "monthly-cost-is-shown",
  description: "Prints the monthly cost by item and site.",
  enforcementLevel: "advisory",
  severity: "medium",
  remediationSteps: "none; `monthly-cost-is-within-budget` enforces the budget.",
  configSchema: { properties: { exemptions: exemptionsSchema } },
  validateResource: (resource) => {
    programInputs.note(resource);
  },
  validateStack: async (stack, report) => {
    const settings = takeCostSettings();
    const configured = stack.getConfig<Exempting>();
    noteExpired(monthlyCostIsShown.name, configured);
    const { resources } = stack;
    const { inputs } = await programContents(programInputs.resources, resources);
    const cost = programCost({ inputs, resources }, settings ?? defaultCostSettings);
    const { bill } = cost;
    const isComplete = isWholeCost(cost);
    const isFree = isComplete && bill.lines.length === 0;
    if (isFree || isExempt(configured.exemptions ?? [], subject)) return;
    const budget = settings && budgetOf(settings);
    reportFact({ [isComplete ? "monthlyEuros" : "leastEuros"]: roundedTotal(bill, budget) });
    const summary = costSummary({
      ...cost,
      budget,
      asOf: hetznerPrices.asOf,
      ageDays: priceAgeDays(hetznerPrices, new Date().toISOString()),
      maximumAgeDays: (settings ?? defaultCostSettings).maximumPriceAgeDays,
      eurosPerDollar: hetznerPrices.eurosPerDollar.rate,
    });
    report(`${subject}: ${summary}`);
  },
};
