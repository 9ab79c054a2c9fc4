import { contains } from "../../../../base/cidr";
import { objectAt } from "../../../../base/json";
import type { NotCompared, RunFact } from "../../../../config/run/runFacts";
import { simulatedPublicCidr } from "../../../../simulation/engine/comparison";
import type { Plan } from "../../../deploy/guard/plan";
import { planCost } from "../../../deploy/guard/prices";
import { costChange } from "../../../deploy/guard/summary";
import type { KeyEdit, PreviewEvents } from "../../../deploy/preview/events";
import { deployedAddresses } from "../../../deploy/preview/records";
import type { Checkout, Revision } from "./revision";

interface DeployedBase {
  /** Of its run. */
  readonly facts: readonly RunFact[];
  readonly updated: Checkout["updated"];
  /** The encrypted values that the work tree changes. */
  readonly encryptedKeys: readonly string[];
  readonly edits: readonly KeyEdit[];
}

/** What an offline preview compares with. */
export type Base = { readonly revision: Revision } & (
  { readonly deployed: DeployedBase } | { readonly absence: "has no such stack" | "does not load" }
);

const notComparedIn = (facts: readonly RunFact[]): readonly NotCompared[] =>
  facts.flatMap(({ notCompared }) => notCompared ?? []);

const labelOf = ({ type, name }: Pick<NotCompared, "type" | "name">): string =>
  `${type}  ${name}`.trim();

const standInsOf = (facts: readonly RunFact[]): readonly string[] =>
  notComparedIn(facts)
    .filter(({ what }) => what === "resource")
    .map(labelOf);

/**
 * The events of a preview against a base, as those of a live preview.
 *
 * @param facts of that preview
 */
export function comparedEvents(
  base: Base,
  events: PreviewEvents,
  facts: readonly RunFact[],
): PreviewEvents {
  const all = events.changes.map((change) => ({
    ...change,
    type: change.type.replace(/^unsimulated:/, "pulumi:"),
  }));
  if (!("deployed" in base)) return { ...events, changes: all };
  const standIns = standInsOf([...base.deployed.facts, ...facts]);
  const changes = all.filter((change) => !standIns.includes(labelOf(change)));
  // The owner must not copy an invented address into a DNS record.
  const nodes = [...deployedAddresses(events.outputs)]
    .filter(([, address]) => !contains(simulatedPublicCidr, address))
    .map(([name, address]) => ({ name, address }));
  return {
    ...events,
    changes,
    outputs: { ...objectAt(events.outputs), nodes },
    ...(changes.length > 0 && { edits: base.deployed.edits }),
  };
}

const updateTexts = {
  hybrid:
    "hybrid itself, which this change updates. Both sides ran with the new release, so its new charts, images and defaults are missing here. 'hybrid preview --live' shows them",
  packages:
    "the packages that this change updates, or edits in a workspace. Both sides ran with the installed ones",
} as const;

function resourceLines(before: readonly RunFact[], after: readonly RunFact[]): readonly string[] {
  const [former, next] = [before, after].map(
    (facts) =>
      new Set(
        notComparedIn(facts).map(
          (one) => `${one.what === "objects" ? "the objects of " : ""}${labelOf(one)}`,
        ),
      ),
  ) as [Set<string>, Set<string>];
  return [...former.union(next)].toSorted().map((line) => {
    if (!former.has(line)) return `${line} (only in the change)`;
    return next.has(line) ? line : `${line} (only in the base)`;
  });
}

/** The lines that a base adds to the report of a preview. */
export interface BaseVerdict {
  /** The sentences before the report. */
  readonly opening: readonly string[];
  readonly notCompared: readonly string[];
}

interface Result {
  readonly events: PreviewEvents;
  readonly facts: readonly RunFact[];
  /** Absent if the program has stopped. */
  readonly plan?: Plan | undefined;
  /** ISO 8601. */
  readonly today: string;
}

export function baseVerdict(base: Base, { events, facts, plan, today }: Result): BaseVerdict {
  const commit = `The base ${base.revision.commit.slice(0, 8)}`;
  if (!("deployed" in base)) {
    const line = `${commit} ${base.absence}. This offline preview compares with an empty stack, and the plan guard has not run.`;
    return { opening: [line], notCompared: [] };
  }
  const { updated, encryptedKeys, facts: ofBase } = base.deployed;
  const opening = plan
    ? [
        costChange(planCost(plan, today)),
        `${commit} is simulated. ${events.unchangedCount} of its resources do not change.`,
      ]
    : [
        "Monthly cost: unknown, because the preview has stopped.",
        `${commit} is simulated. The plan is incomplete.`,
      ];
  return {
    opening,
    notCompared: [
      ...(updated ? [updateTexts[updated]] : []),
      ...encryptedKeys.map((key) => `the encrypted value of ${key}`),
      // A program that has stopped has not declared all its resources.
      ...resourceLines(ofBase, plan ? facts : [...ofBase, ...facts]),
      ...(standInsOf([...ofBase, ...facts]).length > 0
        ? ["each input that uses their outputs"]
        : []),
    ],
  };
}

/** The report of a preview between the lines of its base, for the terminal. */
export const framedReport = ({ opening, notCompared }: BaseVerdict, report: string): string =>
  [
    ...opening,
    "",
    report,
    ...(notCompared.length > 0 ? ["", "Not compared"] : []),
    ...notCompared.map((line) => `  ${line}`),
  ].join("\n");
