import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { messageOf } from "../../config/messageOf";
import { applyOverrides, isRefused, readOverrides } from "../planGuard/overrides";
import type { Plan } from "../planGuard/plan";
import { PlanError } from "../planGuard/planError";
import { planCost } from "../planGuard/prices";
import { outageLines, overrideEntries } from "../planGuard/summary";
import { clusterOutages, violations } from "../planGuard/violations";
import { indented } from "./context";

const overridesFile = "plan-guard.yaml";

function overridesOf(directory: string): ReturnType<typeof readOverrides> {
  const file = path.join(directory, overridesFile);
  try {
    return existsSync(file) ? readOverrides(readFileSync(file)) : [];
  } catch (error) {
    throw new PlanError(`${overridesFile}: ${messageOf(error)}`);
  }
}

/** Runs the plan guard. Its text follows the report of the preview, which lists the changes and the cost. */
export function guardPlan(
  directory: string,
  plan: Plan,
  today: string,
): { readonly isRefused: boolean; readonly text: string } {
  const verdict = applyOverrides(violations(plan, today), overridesOf(directory), today);
  const { before, after } = planCost(plan, today);
  const difference = `${after < before ? "" : "+"}${(after - before).toFixed(2)}`;
  const lines = [
    ...(before > 0 && difference !== "+0.00" ? [`monthly cost: ${difference} EUR, net`] : []),
    ...outageLines(clusterOutages(plan)).map((line) => line.replaceAll(/^- |`/g, "")),
    ...verdict.overridden.map(
      ({ violation: { rule, name, message }, by }) =>
        `${rule}, overridden until ${by.expires}: ${name}: ${message}`,
    ),
    ...verdict.refused.map(({ rule, name, message }) => `${rule}: ${name}: ${message}`),
    ...verdict.expired.map(
      ({ rule, resource, expires }) =>
        `${overridesFile}: the override of ${rule} for ${resource} expired after ${expires}. Fix: remove it`,
    ),
  ];
  const entries = overrideEntries(verdict, today).map(indented);
  const advice = `Fix: undo the change. To accept it instead, add this to ${overridesFile}, with a reason:`;
  return {
    isRefused: isRefused(verdict),
    text: [
      `Plan guard: ${isRefused(verdict) ? "REFUSED" : "accepted"}`,
      ...lines.map(indented),
      ...(entries.length > 0 ? [advice, ...entries] : []),
    ].join("\n"),
  };
}
