import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { messageOf } from "../../../base/messageOf";
import { consequencesOf, type EntryChange } from "../guard/entries";
import { applyOverrides, readOverrides } from "../guard/overrides";
import type { Plan } from "../guard/plan";
import { PlanError } from "../guard/planError";
import { planCost } from "../guard/prices";
import { outageLines, overrideEntries } from "../guard/summary";
import { changedEntries, clusterOutages, type Violation, violations } from "../guard/violations";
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

export interface GuardResult {
  readonly isRefused: boolean;
  /** It follows the report of the preview, which lists the changes and the cost. */
  readonly text: string;
  /** The start of `text`. It can quote values of the stack file. */
  readonly findings: string;
  /** The rest of `text`: how to undo or accept what is refused. Empty if no override can accept it. */
  readonly advice: string;
  /** The warnings of the report that `text` or `question` repeats. */
  readonly quoted: readonly string[];
  /** Completes "… this to the stack main?", after the consequences of the removals that the answer accepts. */
  readonly question: string;
}

function questionAbout(entries: readonly EntryChange[]): string {
  if (entries.length === 0) return "Deploy";
  const step = (verb: string, rule: EntryChange["rule"]): readonly string[] => {
    const names = entries.filter((entry) => entry.rule === rule).map(({ name }) => name);
    return names.length === 0 ? [] : [`${verb} ${names.join(", ")}`];
  };
  const steps = [...step("remove", "removal"), ...step("change", "partial-removal"), "deploy"];
  const sentence = steps.join(", and ").replace(/^./, (first) => first.toUpperCase());
  const lines = new Set(entries.flatMap((entry) => consequencesOf(entry).split(/\n(?! )/)));
  return [...lines, sentence].join("\n");
}

function verdictText(isRefused: boolean, isAsked: boolean): string {
  if (isRefused) return "REFUSED";
  return isAsked ? "accepted, if you agree below" : "accepted";
}

/** The message of an entry names it. */
const described = ({ name, message, parts }: Violation): string =>
  parts === undefined ? `${name}: ${message}` : message;

/**
 * Runs the plan guard.
 *
 * @param canAsk whether the owner answers on a terminal. The answer then replaces the overrides of entries
 */
export function guardPlan(
  directory: string,
  plan: Plan,
  today: string,
  canAsk = false,
  command = "hybrid up",
): GuardResult {
  const verdict = applyOverrides(violations(plan, today), overridesOf(directory), today);
  const hasEntries = verdict.refused.some(({ parts }) => parts !== undefined);
  const isAsked = canAsk && hasEntries && verdict.refused.every(({ parts }) => parts !== undefined);
  const refused = isAsked ? [] : verdict.refused;
  const { before, after } = planCost(plan, today);
  const difference = `${after < before ? "" : "+"}${(after - before).toFixed(2)}`;
  const lines = [
    ...(before > 0 && difference !== "+0.00" ? [`monthly cost: ${difference} EUR, net`] : []),
    ...outageLines(clusterOutages(plan)).map((line) => line.replaceAll(/^- |`/g, "")),
    ...verdict.overridden.map(
      ({ violation, by }) =>
        `${violation.rule}, overridden until ${by.expires}: ${described(violation)}`,
    ),
    ...refused.map((violation) => `${violation.rule}: ${described(violation)}`),
    ...verdict.expired.map(
      ({ rule, resource, expires }) =>
        `warning: ${overridesFile}: the override of ${rule} for ${resource} expired after ${expires}. Fix: remove it`,
    ),
  ];
  const overrides = overrideEntries({ ...verdict, refused }, today).map(indented);
  const onTerminal =
    hasEntries && !canAsk ? `run '${command}' on a terminal and without --yes, or ` : "";
  const fix = `Fix: undo the change. To accept it instead, ${onTerminal}add this to ${overridesFile}, with a reason:`;
  const entries = changedEntries(plan);
  const isOverridden = ({ resource }: EntryChange): boolean =>
    verdict.overridden.some(({ violation }) => violation.resource === resource);
  const isRefused = refused.length > 0;
  const heading = `Plan guard: ${verdictText(isRefused, isAsked)}`;
  const findings = [heading, ...lines.map(indented)].join("\n");
  const advice = overrides.length > 0 ? `\n${fix}\n${overrides.join("\n")}` : "";
  return {
    isRefused,
    text: findings + advice,
    findings,
    advice,
    quoted: entries.flatMap((entry) => (isRefused && entry.isHarmless ? [] : entry.warnings)),
    question: questionAbout(entries.filter((entry) => !isOverridden(entry))),
  };
}
