import { globSync } from "node:fs";
import path from "node:path";
import { nearest } from "../../../base/nearest";
import { root } from "../../../base/root";
import type { Declaration } from "./declaration";
import { UsageError } from "./entry";

const isDeclaration = (value: unknown): value is Declaration =>
  typeof value === "object" && value !== null && "tools" in value && "run" in value;

function declaredIn(file: string): readonly Declaration[] {
  // oxlint-disable-next-line typescript/no-require-imports -- No list names the files.
  const exported: unknown[] = Object.values(require(path.join(root, file)) as object);
  return exported.flat().filter(isDeclaration);
}

/** What the files `drill.ts` and `*.drill.ts` export, alone or in a list. */
export const drills: readonly Declaration[] = globSync("tests/drills/**/{drill,*.drill}.ts", {
  cwd: root,
  exclude: ["tests/drills/node_modules"],
})
  .toSorted()
  .flatMap(declaredIn);

const tierOf = ({ dueAfter }: Declaration): string => (dueAfter === undefined ? "1" : "2");

/** Those that the runner takes without NAME. @param tier 1, 2 or all @throws UsageError for another one */
export function unnamedDrills(tier: string): readonly Declaration[] {
  if (!["1", "2", "all"].includes(tier)) {
    throw new UsageError(`TIER: expected 1, 2 or all, got '${tier}'. Fix: TIER=2`);
  }
  return drills.filter((drill) => !drill.needsInternet && ["all", tierOf(drill)].includes(tier));
}

const namesOf = ({ name, aliases = [], group }: Declaration): readonly string[] =>
  [name, aliases, group ?? []].flat();

export const drillNames: readonly string[] = [...new Set(drills.flatMap(namesOf))];

/** One drill, or those of a group. @throws UsageError with the most similar name */
export function drillsNamed(name: string): readonly Declaration[] {
  const found = drills.filter((drill) => namesOf(drill).includes(name));
  if (found.length > 0) return found;
  const similar = nearest(name, drillNames);
  const hint = similar === undefined ? "" : ` Did you mean '${similar}'?`;
  throw new UsageError(
    `NAME: there is no drill '${name}'.${hint} Fix: 'make drill' lists the drills`,
  );
}
