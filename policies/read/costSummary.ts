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
  const note = site === "home" && lines.length === 0 ? "; electricity is not counted" : "";
  return [`${amount(ofSite(bill, site))}  site ${site}${limit}${note}`, ...lines.map(lineText)];
}

/** First line: sum, remaining budget and age of the prices. */
function headline(facts: CostFacts): string {
  const { bill, budget, asOf, ageDays } = facts;
  const isComplete = isWholeCost(facts);
  const total = totalEuros(bill.lines);
  const left =
    budget === undefined
      ? "no budget is enforced"
      : `headroom ${isComplete ? "" : "at most "}${shownEuros(budget.totalEuros - total)} of ` +
        `${shownEuros(budget.totalEuros)} EUR`;
  const days = `${ageDays} ${ageDays === 1 ? "day" : "days"} old`;
  return (
    `${isComplete ? "" : "at least "}${shownEuros(total)} EUR a month, net; ${left}; ` +
    `prices of ${asOf}, ${days}`
  );
}

/** The bill as text: items, sites, sum, and what the sum does not include. */
export function costSummary(facts: CostFacts): string {
  const { bill, unknown, budget, ageDays, maximumAgeDays, eurosPerDollar } = facts;
  const storageLimit = budget === undefined ? "" : ` (budget ${shownEuros(budget.storageEuros)})`;
  return [
    headline(facts),
    ...bill.unpriced.map(
      (item) => `NO PRICE, not in the sum and not checked against the budget: ${item}`,
    ),
    ...facts.missingPrices.map(
      (key) =>
        `To count it, write in hybrid:policy of the stack file: serverEuros: {${key}: <EUR a month, net>}`,
    ),
    ...sites.flatMap((site) => siteText(facts, site)),
    `${amount(ofStorage(bill))}  storage, included above${storageLimit}`,
    ...(bill.lines.some(({ isConverted }) => isConverted)
      ? [`* converted from dollars at ${eurosPerDollar.toFixed(4)} EUR`]
      : []),
    ...unknown.map((what) => `unknown before the update, not in the sum: ${what}`),
    ...facts.neverPriced.map((what) => `not counted, also not in the update: ${what}`),
    ...(ageDays > maximumAgeDays
      ? [`stale: the prices are more than ${maximumAgeDays} days old`]
      : []),
  ].join("\n");
}
