import type { Budget } from "../read/costSummary";
import { maximumPriceAgeDays } from "../../config/model/cost/lookup";
import type { OwnCosts } from "../../config/model/cost/ownersBill";
import type { Settings, Threshold } from "./rule";

const euros = (amount: number, description: string) =>
  ({ type: "number", minimum: 0, default: amount, description }) as const satisfies Threshold;

/**
 * Settings of the budget. The defaults allow two CPX31 with backups and addresses at the prices for new
 * orders, and the three smallest volumes: 2 × 62.49 × 1.2 + 2 × 0.50 + 3 × 0.572.
 */
export const costThresholds = {
  budgetEuros: euros(155, "Monthly limit for everything, net."),
  vpsBudgetEuros: euros(155, "Monthly limit for site vps, net."),
  homeBudgetEuros: euros(0, "Monthly limit for site home, net."),
  storageBudgetEuros: euros(2, "Monthly limit for volumes and snapshots, net."),
  homeEuros: euros(0, "Monthly cost of site home, such as electricity."),
  serverEuros: {
    type: "object",
    additionalProperties: { type: "number", minimum: 0 },
    default: {},
    description:
      "Monthly net price of a server or a load balancer, by type and location such as `cpx51 in hil`.",
  },
  trafficTb: euros(0, "Outgoing traffic of each VPS a month, in TB."),
  maximumPriceAgeDays: {
    type: "integer",
    minimum: 1,
    default: maximumPriceAgeDays,
    description: "Age from which on the price table is stale, in days.",
  },
} as const;

type CostThresholds = Settings<typeof costThresholds>;

export const budgetOf = (settings: CostThresholds): Budget => ({
  totalEuros: settings.budgetEuros,
  siteEuros: { vps: settings.vpsBudgetEuros, home: settings.homeBudgetEuros },
  storageEuros: settings.storageBudgetEuros,
});

/** The defaults. */
export const defaultCostSettings: OwnCosts & { readonly maximumPriceAgeDays: number } = {
  homeEuros: costThresholds.homeEuros.default,
  serverEuros: costThresholds.serverEuros.default,
  trafficTb: costThresholds.trafficTb.default,
  maximumPriceAgeDays: costThresholds.maximumPriceAgeDays.default,
};

/**
 * Settings of the budget rule in this run; undefined while it is disabled. The engine gives each rule
 * only its own settings.
 */
let inForce: CostThresholds | undefined;

export function noteCostSettings(settings: CostThresholds): void {
  inForce = settings;
}

/** Returns the settings once, for the run that they belong to. */
export function takeCostSettings(): CostThresholds | undefined {
  const settings = inForce;
  inForce = undefined;
  return settings;
}
