import { appendFileSync } from "node:fs";

/*
 * The engine passes on only messages from the program and the policy pack. What `hybrid up` decides by therefore goes
 * through a file, as one JSON object a line.
 */

/** Environment variable with the path of that file. */
export const factsVariable = "HYBRID_FACTS_FILE";

/** What an update of the patches of its machine config does to a node. */
export interface PatchEffect {
  readonly node: string;
  readonly reboots: boolean;
  /** The changes that only a later reboot puts into effect. */
  readonly waiting: readonly string[];
  /** Of the added and the removed patches. */
  readonly digests: readonly string[];
}

/** What a preview with `--base` cannot compare: a resource or a function without a simulation, or the objects of a chart. */
export interface NotCompared {
  readonly type: string;
  readonly name: string;
  readonly what: "resource" | "objects";
}

export interface RunFact {
  readonly notCompared?: NotCompared;
  readonly patchEdit?: PatchEffect;
  /** The net sum of the bill, if every item has a price. */
  readonly monthlyEuros?: number;
  /** The sum of the other items, if some have none. */
  readonly leastEuros?: number;
  /** A line that names a value of the program which an override newly replaces or removes. */
  readonly override?: string;
  /** A node whose VM is on another Proxmox host than the state has. */
  readonly movedVm?: string;
  /** The Gateway moves from home to a VPS, so each of its host names becomes public. */
  readonly movesEntry?: true;
  /** The name and the subject of a finding, of a check or of the policy pack, that would have stopped a deployment. */
  readonly finding?: string;
  /** A guard has compared the program with the state, and refuses the change. */
  readonly isRefusedByGuard?: true;
}

export function reportFact(fact: RunFact): void {
  const file = process.env[factsVariable];
  if (file) appendFileSync(file, `${JSON.stringify(fact)}\n`);
}

export const parseFacts = (text: string): readonly RunFact[] =>
  text
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line) as RunFact);
