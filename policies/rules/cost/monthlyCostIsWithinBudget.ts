import type { Billable } from "../../../config/model/cost/billable";
import { missingPrices, type OwnCosts, ownersBill } from "../../../config/model/cost/ownersBill";
import { missingAllowances } from "../../read/volumes/coverage";
import { moveHome } from "../../read/volumes/attachable";
import { type Bill, totalEuros } from "../../../config/model/cost/bill";
import {
  isOverLimit,
  ofSite,
  ofStorage,
  roundedSum,
  shownEuros,
  sites,
} from "../../read/costSummary";
import { costThresholds, noteCostSettings } from "../../engine/costSettings";
import { costItemsOf, isWholeCost, type ProgramCost, programCost } from "../../read/programCost";
import { contentRule } from "../../engine/contentRule";
import type { Program, Report, Settings } from "../../engine/rule";
import { unchecked } from "../../engine/unknown";

/** The sums that have a budget. */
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

type Part = (typeof parts)[number];
type Budgets = Settings<typeof costThresholds>;

const exceeds = (bill: Bill, { eurosOf, budget }: Part, settings: Budgets): boolean =>
  isOverLimit(eurosOf(bill), settings[budget]);

/** What orders a server or a load balancer. */
interface Order {
  readonly billables: readonly Billable[];
  readonly urn: string;
  /** Of a Service. Default: the name of the item. */
  readonly subject?: string;
}

const fixOfService =
  "set its annotations `load-balancer.hetzner.cloud/type` and `load-balancer.hetzner.cloud/location`.";

/** A server or a load balancer without a price is not within the budget. */
function requirePrice({ billables, urn, subject }: Order, own: OwnCosts, report: Report): void {
  const [item] = billables;
  if (item?.kind !== "server" && item?.kind !== "loadBalancer") return;
  const hasPrice = ownersBill([item], { ...own, trafficTb: 0 }).unpriced.length === 0;
  if (hasPrice) return;
  const [key] = missingPrices([item], own);
  const orderedOn = item.kind === "server" ? item.orderedOn?.slice(0, 10) : undefined;
  const asType = key ? ` as ${key}` : "";
  const ordered = orderedOn ? `, ordered on ${orderedOn}` : "";
  const fixWithoutKey = subject ? fixOfService : "set its `location`.";
  report({
    subject: subject ?? `${item.kind === "server" ? "server" : "load balancer"} '${item.name}'`,
    actual: `${subject ? "orders a load balancer that " : ""}has no price${asType}${ordered}`,
    expected: "a price to compare with the budget",
    fix:
      key === undefined
        ? fixWithoutKey
        : `write its price in hybrid:policy of the stack file: serverEuros: {${key}: <EUR a month, net>}`,
    urn,
  });
}

function checkBudgets(
  cost: ProgramCost,
  program: Program,
  settings: Budgets,
  report: Report,
): void {
  const { bill } = cost;
  const exceeded = parts.filter((part) => exceeds(bill, part, settings));
  // All limits together, because the total contains the others.
  const allowedBy = Object.fromEntries(
    exceeded.map(({ eurosOf, budget }) => [budget, Math.ceil(eurosOf(bill))]),
  );
  const atLeast = isWholeCost(cost) ? "" : "at least ";
  const isIfStated =
    exceeded.length > 0 && missingAllowances(program.inputs, cost.volumes).length > 0;
  const condition = isIfStated ? " with the allowances that the claims need" : "";
  for (const part of exceeded) {
    const isOfStorage = part.budget === "storageBudgetEuros";
    report({
      subject: part.subject,
      actual: `is ${atLeast}${shownEuros(roundedSum(part.eurosOf(bill), settings[part.budget]))} EUR${condition}`,
      expected: `${shownEuros(settings[part.budget])} EUR at most`,
      allowedBy,
      fix: isOfStorage ? `${moveHome(program.inputs)}request smaller or fewer volumes.` : undefined,
    });
  }
}

/** Throws for the costs that only the update knows. */
function requireKnownCosts({ volumes }: ProgramCost, program: Program, settings: Budgets): void {
  const doubts = volumes.doubts.filter(({ isPending }) => isPending);
  const pending = programCost(program, settings, { ...volumes, doubts }).unknown;
  if (pending.length > 0) throw unchecked(pending);
}

/** A larger type, a forgotten server or a lost held price costs money every month. */
export const monthlyCostIsWithinBudget = contentRule(
  {
    name: "monthly-cost-is-within-budget",
    description: "The monthly cost stays within the budget of the stack.",
    severity: "high",
    noAdmissionPolicy: "It adds up all costs.",
    remediationSteps: "use a smaller type or fewer resources.",
    thresholds: costThresholds,
  },
  (program, settings, report) => {
    noteCostSettings(settings);
    const cost = programCost(program, settings);
    const rented = program.resources.map((resource) => ({
      ...costItemsOf(resource),
      urn: resource.urn,
    }));
    for (const order of [...rented, ...cost.loadBalancers]) requirePrice(order, settings, report);
    checkBudgets(cost, program, settings, report);
    requireKnownCosts(cost, program, settings);
  },
);
