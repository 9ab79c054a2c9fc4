import { failedOf, forEachHolder, type HolderOutcome, ownersOf } from "../../backups/data/each";
import { gapLines, notDeployed } from "../../backups/data/gaps";
import { takeBackups } from "../../backups/data/take";
import { exitCodes } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import { listDocument, listScreen } from "./list";
import type { Scope } from "./scope";

/* What `hybrid backup` and `hybrid backups` print, and their exit codes. */

type Command = Pick<Invocation, "args" | "progress" | "interruption">;

const failureLines = ({ failures }: Scope): readonly string[] =>
  failures.map((cause) => `cannot look for ${cause}`);

/** @param verb such as `backed up` @param again the command without its names */
export function conclude(
  scope: Scope,
  { args: names, progress }: Command,
  outcomes: readonly HolderOutcome<unknown>[],
  [verb, again]: readonly [string, string],
): number {
  const failed = failedOf(outcomes);
  const count = `${outcomes.length - failed.length} of ${outcomes.length} ${verb}`;
  const fix = `. Fix: correct the causes above, then: ${again} ${ownersOf(failed).join(" ")}`;
  const owners = ownersOf(outcomes.map(({ holder }) => holder));
  const left = names.filter((name) => !owners.includes(name));
  const lack = left.length > 0 ? `; not ${verb}: ${left.join(", ")}` : "";
  progress.say(
    [
      ...gapLines(scope.gaps),
      "",
      ...failureLines(scope),
      `${count}${lack}${failed.length > 0 ? fix : ""}`,
    ].join("\n"),
  );
  const isNothing = outcomes.length === 0 || left.length > 0;
  if (failed.length > 0 || scope.failures.length > 0 || isNothing) return exitCodes.failure;
  return scope.gaps.some(({ reason }) => reason === notDeployed)
    ? exitCodes.incomplete
    : exitCodes.success;
}

export async function backUpScope(scope: Scope, command: Command): Promise<number> {
  const outcomes = await takeBackups(scope.holders, command.progress, command.interruption);
  return conclude(scope, command, outcomes, ["backed up", "hybrid backup"]);
}

export async function listScope(
  scope: Scope,
  { args: names, progress, interruption }: Command,
  isJson: boolean,
): Promise<{ readonly text: string; readonly code: number }> {
  const holders = scope.holders.toSorted(
    (a, b) =>
      Number(b.kind === "snapshot") - Number(a.kind === "snapshot") ||
      a.owner.localeCompare(b.owner),
  );
  const listed = await forEachHolder(
    holders,
    { title: "listing the backups", width: 6, work: ({ list }, log) => list(log) },
    progress,
    interruption,
  );
  for (const line of failureLines(scope)) progress.say(line);
  const document = { ...listDocument(listed, scope.gaps), unread: scope.failures };
  const text = isJson
    ? JSON.stringify(document, undefined, 2)
    : listScreen(listed, scope.gaps, names.length > 0);
  const isComplete = failedOf(listed).length === 0 && scope.failures.length === 0;
  return { text, code: isComplete ? exitCodes.success : exitCodes.incomplete };
}
