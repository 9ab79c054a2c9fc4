import { type Refusal, type RefusedKey, refusalOf } from "../../sections/changeRules";
import { fixOf } from "../../problems/fix";
import type { Problem } from "../../problems/problem";

/** A change that the rule of its key refuses. */
export interface RefusedChange extends Problem {
  readonly key: RefusedKey;
}

/** Its fix restores a stack file that the cluster can take. */
interface Finding extends Pick<Problem, "fix" | "remedy"> {
  readonly path: string;
  /** The deployed value and the value found. */
  readonly found: string;
  /** For the commands of the steps. */
  readonly node?: string;
  /** Replaces the reason and the steps of the key. */
  readonly refusal?: Refusal;
}

/** Adds the reason and the steps of the key's rule to a finding. */
export function refusedChange(key: RefusedKey, finding: Finding): RefusedChange {
  const { path, found, node = "<node>" } = finding;
  const { reason, steps } = finding.refusal ?? refusalOf(key);
  const text = steps.replaceAll("<node>", node).replaceAll("`", "'");
  return {
    key,
    path,
    message: `${found}; ${reason}.\n    to change it: ${text}`,
    ...fixOf(finding.remedy),
  };
}
