import { partsOfUrn } from "../../stack/state/resources";
import { versionChanges, versionLines } from "../preview/versionChanges";
import type { Outage } from "./outages";
import type { GuardVerdict } from "./overrides";
import { isRefused } from "./overrides";
import type { Action, Plan } from "./plan";
import type { PlanCost } from "./prices";
import { changedEntries, type ClusterOutages } from "./violations";

interface SummaryInput {
  readonly plan: Plan;
  readonly verdict: GuardVerdict;
  readonly cost: PlanCost;
  readonly clusters: readonly ClusterOutages[];
  /** ISO 8601. */
  readonly today: string;
}

/** A Markdown code span. Characters that would end it or the table cell are replaced. */
const code = (text: string): string => `\`${text.replaceAll(/[`|\r\n]/g, "'")}\``;

/** The further lines of an item as a list below it. */
const nested = (text: string): string => text.replaceAll(/\s*\n\s*/g, "\n  - ");

/** The warnings of the program that no violation quotes. */
function otherWarnings(plan: Plan): readonly string[] {
  const quoted = changedEntries(plan).flatMap((entry) => (entry.isHarmless ? [] : entry.warnings));
  return (plan.warnings ?? []).filter((warning) => !quoted.includes(warning));
}

/** The most severe first. */
const actions: readonly Action[] = ["delete", "replace", "update", "create", "same"];

/** Maximum number of listed changes. */
const maximumChanges = 100;

const section = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : ["", `### ${title}`, "", ...lines];

function countTable({ resources }: Plan): readonly string[] {
  const counts = actions.map(
    (action) => resources.filter((resource) => resource.action === action).length,
  );
  return [
    `| ${actions.join(" | ")} |`,
    `| ${actions.map(() => "---:").join(" | ")} |`,
    `| ${counts.join(" | ")} |`,
  ];
}

export function costChange({ before, after, missing }: PlanCost): string {
  const least = missing.length > 0 ? "at least " : "";
  return (
    `Monthly cost, net: ${least}${before.toFixed(2)} EUR before, ${least}${after.toFixed(2)} EUR after ` +
    `(${after < before ? "-" : "+"}${Math.abs(after - before).toFixed(2)} EUR).`
  );
}

function costLines(cost: PlanCost): readonly string[] {
  const { staleness, missing } = cost;
  return [
    costChange(cost),
    ...(staleness === undefined
      ? []
      : [`\nThe price table is outdated: ${staleness}. Take the newest release of hybrid.`]),
    ...missing.map((item) => `\nNot included in the cost: ${item}.`),
    ...cost.notes.map((note) => `\n${note}.`),
  ];
}

/** What a plan waits for while a control plane is unavailable. */
function orderText({ isGated, ends, isAtEnd }: Outage, voters: number): string {
  if (isAtEnd) return "at the end of the plan";
  if (isGated && voters === 1) return "the Kubernetes API is down until it is ready again";
  if (isGated) return "one at a time, and a gate waits until it is ready";
  if (ends === undefined) return "nothing waits until it is ready";
  return "dependent steps wait until it is ready";
}

export function outageLines(clusters: readonly ClusterOutages[]): readonly string[] {
  return clusters.flatMap(({ name, voters, outages }) =>
    outages.map((outage) => {
      const { voter, cause } = outage;
      const order = orderText(outage, voters);
      return `- ${code(voter)} of ${code(name)} (${voters} voter${voters === 1 ? "" : "s"}): ${cause}; ${order}`;
    }),
  );
}

/** Refused changes first, then the most severe actions. */
function changeLines({ resources }: Plan, { refused }: GuardVerdict): readonly string[] {
  const rank = (urn: string, action: Action): number =>
    actions.indexOf(action) +
    (refused.some(({ resource }) => resource === urn) ? 0 : actions.length);
  const changes = resources
    .filter(({ action }) => action !== "same")
    .toSorted((first, second) => rank(first.urn, first.action) - rank(second.urn, second.action));
  const lines = changes.slice(0, maximumChanges).map(({ name, type, action, changed }) => {
    const inputs = changed.length === 0 || action === "create" ? "" : `: ${changed.join(", ")}`;
    return `- ${action} ${code(name)} (${code(type)})${inputs}`;
  });
  const more = changes.length - lines.length;
  return more > 0 ? [...lines, `- and ${more} more`] : lines;
}

/** The shortest name that an override accepts: type and name, without the types of the parents. */
const shortName = (urn: string): string => {
  const { type, name } = partsOfUrn(urn);
  return `${type}::${name}`;
};

/** Overrides for all refused changes in YAML, without their reasons. */
export const overrideEntries = ({ refused }: GuardVerdict, today: string): readonly string[] =>
  refused
    .filter(({ rule }) => rule !== "address")
    .flatMap(({ rule, resource }) => [
      `- resource: ${JSON.stringify(shortName(resource))}`,
      `  rule: ${rule}`,
      '  reason: ""',
      `  expires: "${today.slice(0, 10)}"`,
    ]);

function suggestedOverrides(verdict: GuardVerdict, today: string): readonly string[] {
  const entries = overrideEntries(verdict, today);
  if (entries.length === 0) return [];
  return [
    "Add these entries to the file of `--overrides`, with a reason for each:",
    "",
    "```yaml",
    ...entries,
    "```",
  ];
}

/** The result of the plan guard in Markdown, for a terminal or the comment of a pull request. */
export function summary({ plan, verdict, cost, clusters, today }: SummaryInput): string {
  const { refused, overridden, expired, unused } = verdict;
  return [
    `## Plan of stack ${code(plan.stack)}: ${isRefused(verdict) ? "refused" : "accepted"}`,
    ...section(
      "Refused",
      refused.map(({ rule, name, message }) => `- **${rule}** ${code(name)}: ${nested(message)}`),
    ),
    ...section(
      "Expired overrides: remove or renew them",
      expired.map(
        ({ rule, resource, expires }) =>
          `- **${rule}** ${code(resource)}: expired after ${expires}`,
      ),
    ),
    ...section(
      "Overridden",
      overridden.map(
        ({ violation: { rule, name, message }, by }) =>
          `- **${rule}** ${code(name)}: ${nested(message)}; accepted until ${by.expires}, because ${code(by.reason)}`,
      ),
    ),
    ...section(
      "Warnings",
      otherWarnings(plan).map((warning) => `- ${nested(warning)}`),
    ),
    "",
    ...countTable(plan),
    "",
    ...costLines(cost),
    ...section(
      "Versions",
      versionLines(versionChanges(plan.resources)).map((line) => `- ${code(line)}`),
    ),
    ...section("Control planes", outageLines(clusters)),
    ...section("Changes", changeLines(plan, verdict)),
    ...section(
      "Overrides that this plan does not need",
      unused.map(({ rule, resource }) => `- **${rule}** ${code(resource)}`),
    ),
    ...section("To accept the refused changes", suggestedOverrides(verdict, today)),
    "",
  ].join("\n");
}
