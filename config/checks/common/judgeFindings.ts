import type { ReadState } from "../../../base/pulumi/cli";
import { fixOf } from "../../problems/fix";
import { reportFact } from "../../run/runFacts";
import { withoutDecrypted } from "../../problems/decrypted";
import { type Exemption, isExpired, today } from "../../problems/exemption";
import { isExemptible } from "../../problems/finding";
import type { Problem } from "../../problems/problem";

/* A finding stops a deployment, whether its fault is new or deployed. It stops no other command. */

/** What decides on the findings of one run. Default: a deployment of a new stack. */
export interface Judging {
  /** The run is no deployment, or it is that of a repair or an upgrade. */
  readonly goesOn?: boolean;
  /** Only a check of what cannot change after its creation asks it. */
  readonly readState?: ReadState;
  readonly exemptions?: readonly Exemption[];
  /** The program can still add TalosNodes. `withAddedWorkers` reports the problems that one can solve. */
  readonly awaitsWorkers?: boolean;
}

/** For a command that deploys nothing, and reads no state. */
export const withoutDeployment: Judging = { goesOn: true, readState: () => undefined };

/** Whether a warning is a finding at which a deployment would stop. */
export const isPassedFinding = ({ finding, isWarning }: Problem): boolean =>
  finding !== undefined && isWarning === true;

function judged(problem: Problem, judging: Judging): readonly Problem[] {
  const { goesOn = false, readState = () => [], exemptions = [] } = judging;
  const { finding: found, ...plain } = problem;
  if (found === undefined || problem.isWarning) return [plain];
  if ("isCreated" in found) {
    const mayExist = readState()?.some(found.isCreated) ?? true;
    if (mayExist) return [{ ...plain, isWarning: true }];
  }
  let finding = found;
  if (isExemptible(found)) {
    // The printed subject has a mask in the place of an encrypted setting.
    const subjects = [found.subject, withoutDecrypted(found.subject)];
    const own = exemptions.filter(
      ({ rule, resource }) => rule === found.name && subjects.includes(resource),
    );
    if (own.some((exemption) => !isExpired(exemption, today()))) return [];
    if (own[0] !== undefined) finding = { ...found, expired: own[0].expires };
  }
  if (!goesOn) return [{ ...plain, finding }];
  reportFact({
    finding: `${finding.name}: ${isExemptible(finding) ? withoutDecrypted(finding.subject) : problem.path}`,
  });
  return [{ ...plain, finding, isWarning: true }];
}

/** Drops a problem that a TalosNode may still solve, or says why none can. */
function besideWorkers(given: Problem, { awaitsWorkers = false }: Judging): readonly Problem[] {
  const { countsWorkers, onlyListedCan, ...problem } = given;
  if (awaitsWorkers && countsWorkers) return [];
  if (!awaitsWorkers || onlyListedCan === undefined) return [problem];
  const message = `${problem.message}; only a node in settings.nodes can ${onlyListedCan}`;
  const move = "move the node of a TalosNode into settings.nodes";
  const { remedy } = problem;
  if (remedy.kind === "edit")
    return [{ ...problem, message, ...fixOf({ ...remedy, edit: `${move}, or ${remedy.edit}` }) }];
  if (remedy.kind !== "changes") return [{ ...problem, message }];
  const alternative = remedy.alternative === undefined ? move : `${move}, or ${remedy.alternative}`;
  return [{ ...problem, message, ...fixOf({ ...remedy, alternative }) }];
}

/** Drops the findings that an exemption allows, and makes warnings of those that do not stop this run. */
export const judgeFindings = (problems: readonly Problem[], judging: Judging): readonly Problem[] =>
  problems
    .flatMap((problem) => besideWorkers(problem, judging))
    .flatMap((problem) => judged(problem, judging));
