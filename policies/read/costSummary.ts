import { type Bill, type BillLine, totalEuros } from "../../config/model/cost/bill";
import type { Site } from "../../config/model/cost/billable";
import { isWholeCost } from "./programCost";

/** Monthly limits, net. */
export interface Budget {
  readonly totalEuros: number;
  readonly siteEuros: Readonly<Record<Site, number>>;
  /** Limit for volumes and snapshots. */
  readonly storageEuros: number;
}

interface CostFacts {
  readonly bill: Bill;
  /** Keys of `serverEuros` for the servers and load balancers without a price. */
  readonly missingPrices: readonly string[];
  /** Items whose cost depends on an unknown value. */
  readonly unknown: readonly string[];
  /** Items that no run can price. */
  readonly neverPriced: readonly string[];
  readonly notes: readonly string[];
  /** Undefined while the budget rule is disabled. */
  readonly budget: Budget | undefined;
  /** Day of the price table, and its age. */
  readonly asOf: string;
  readonly ageDays: number;
  /** An older price table is stale. */
  readonly maximumAgeDays: number;
  readonly eurosPerDollar: number;
}

export const sites: readonly Site[] = ["vps", "home"];

/** Sums with limits of their own. */
export const ofSite = ({ lines }: Bill, site: Site): number =>
  totalEuros(lines.filter((line) => line.site === site));
export const ofStorage = ({ lines }: Bill): number =>
  totalEuros(lines.filter(({ purpose }) => purpose === "storage"));

/** An amount such as `62.49`. */
export const shownEuros = (euros: number): string => euros.toFixed(2);

/** Tolerance for rounding errors. */
const toleranceEuros = 1e-6;

export const isOverLimit = (euros: number, limit: number): boolean =>
  euros > limit + toleranceEuros;

/** A sum as it is printed. One that is over a limit is never rounded to that limit: 2.002 becomes 2.01. */
export function roundedSum(euros: number, limit: number | undefined): number {
  const rounded = Number(shownEuros(euros));
  const looksEqual = limit !== undefined && shownEuros(euros) === shownEuros(limit);
  return looksEqual && isOverLimit(euros, limit) ? rounded + 0.01 : rounded;
}

/** The total as it is printed. */
export const roundedTotal = (bill: Bill, budget: Budget | undefined): number =>
  roundedSum(totalEuros(bill.lines), budget?.totalEuros);

const amountWidth = 8;
const amount = (euros: number): string => shownEuros(euros).padStart(amountWidth);

function lineText({ item, monthlyEuros, isConverted, newOrderEuros }: BillLine): string {
  const today =
    newOrderEuros === undefined
      ? ""
      : `  price of its order date; ${shownEuros(newOrderEuros)} if ordered today`;
  return `${amount(monthlyEuros)}${isConverted ? "*" : " "}   ${item}${today}`;
}

function siteText(facts: CostFacts, site: Site): readonly string[] {
  const { bill, budget } = facts;
  const lines = bill.lines.filter((line) => line.site === site);
  const limit = budget === undefined ? "" : ` (budget ${shownEuros(budget.siteEuros[site])})`;
  const sum = roundedSum(ofSite(bill, site), budget?.siteEuros[site]);
  const note = site === "home" && lines.length === 0 ? "; electricity is not counted" : "";
  return [`${amount(sum)}  site ${site}${limit}${note}`, ...lines.map(lineText)];
}

function headroomText(facts: CostFacts): string {
  const { bill, budget } = facts;
  if (budget === undefined) return "no budget is enforced";
  const atMost = isWholeCost(facts) ? "" : "at most ";
  const left = Number(shownEuros(budget.totalEuros)) - roundedTotal(bill, budget);
  return `headroom ${atMost}${shownEuros(left)} of ${shownEuros(budget.totalEuros)} EUR`;
}

/** First line: sum, remaining budget and age of the prices. */
function headline(facts: CostFacts): string {
  const { bill, asOf, ageDays } = facts;
  const atLeast = isWholeCost(facts) ? "" : "at least ";
  const total = `${atLeast}${shownEuros(roundedTotal(bill, facts.budget))} EUR a month, net`;
  const age = `${ageDays} ${ageDays === 1 ? "day" : "days"} old`;
  return `${total}; ${headroomText(facts)}; prices of ${asOf}, ${age}`;
}

/** The bill as text: items, sites, sum, and what the sum does not include. */
export function costSummary(facts: CostFacts): string {
  const { bill, unknown, budget, ageDays, maximumAgeDays, eurosPerDollar } = facts;
  const storageLimit = budget === undefined ? "" : ` (budget ${shownEuros(budget.storageEuros)})`;
  const lines = [headline(facts)];
  for (const item of bill.unpriced) {
    lines.push(`NO PRICE, not in the sum and not checked against the budget: ${item}`);
  }
  for (const key of facts.missingPrices) {
    lines.push(
      `To count it, write in hybrid:policy of the stack file: serverEuros: {${key}: <EUR a month, net>}`,
    );
  }
  for (const site of sites) lines.push(...siteText(facts, site));
  const storage = roundedSum(ofStorage(bill), budget?.storageEuros);
  lines.push(`${amount(storage)}  storage, included above${storageLimit}`);
  if (bill.lines.some(({ isConverted }) => isConverted)) {
    lines.push(`* converted from dollars at ${eurosPerDollar.toFixed(4)} EUR`);
  }
  for (const item of unknown) lines.push(`unknown before the update, not in the sum: ${item}`);
  for (const item of facts.neverPriced) lines.push(`not counted, also not in the update: ${item}`);
  lines.push(...facts.notes);
  if (ageDays > maximumAgeDays)
    lines.push(`stale: the prices are more than ${maximumAgeDays} days old`);
  return lines.join("\n");
}
