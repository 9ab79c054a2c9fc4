import { type RefusedKey, refusalOf } from "../changeRules";
import type { Problem } from "../problem";

/** A change that the rule of its key refuses. */
export interface RefusedChange extends Problem {
  readonly key: RefusedKey;
}

interface Finding {
  readonly path: string;
  /** The deployed value and the value found. */
  readonly found: string;
  /** Restores a stack file that the cluster can take. */
  readonly fix: string;
  /** For the commands of the steps. */
  readonly node?: string;
}

/** Adds the reason and the steps of the key's rule to a finding. */
export function refusedChange(key: RefusedKey, finding: Finding): RefusedChange {
  const { path, found, fix, node = "<node>" } = finding;
  const { reason, steps } = refusalOf(key);
  const text = steps.replaceAll("<node>", node).replaceAll("`", "'");
  return { key, path, message: `${found}; ${reason}.\n    to change it: ${text}`, fix };
}
