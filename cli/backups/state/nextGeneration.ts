import { FixableError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import type { PulumiCli } from "../../../base/pulumi/cli";
import { parseState, pendingOperations } from "../../../base/pulumi/state";
import { keepsGeneration } from "../../../migrations/backups/stateWithoutDescent";
import { BackupError } from "../../stack/bucket/backupError";
import { generationOf, withGeneration } from "../../stack/state/generation";
import type { Archive } from "./archive";
import { type Descent, digestOf, positionOf } from "./descent";
import { furthestAhead, outdatedBy, type Stock } from "./newest";

export interface Comparison {
  /** Listed before the export, so that no backup of the same backend is ahead of the state. */
  readonly stocks: readonly Stock[];
  /** Whether they include the destination that all machines share. A generation raised without it could pass a newer one. */
  readonly isComplete: boolean;
  /** Put an outdated state ahead of all backups. */
  readonly supersedes: boolean;
}

/** `withNewLine` needs room between two generations. */
const stepMilliseconds = 1_000;

/**
 * Raises the generation of a changed state in its backend, if that is possible.
 *
 * @returns the state to back up, and its descent
 * @throws BackupError if the state is outdated
 */
export async function nextGeneration(
  pulumi: PulumiCli,
  archive: Archive,
  { stocks, isComplete, supersedes }: Comparison,
  log: (line: string) => void,
): Promise<{ readonly state: string; readonly descent: Descent }> {
  const [{ stack }, state] = [archive, parseState(archive.state)];
  const outdated = outdatedBy(stack, state, stocks);
  if (outdated && !supersedes)
    throw new BackupError(`${stack}: ${outdated.seen}. It is not backed up.\nFix: ${outdated.fix}`);
  const [own, digest] = [positionOf(state), digestOf(state, archive)];
  const newest = furthestAhead(stocks.flatMap((stock) => stock.newest ?? []))?.descent;
  const isSame = !outdated && newest?.generation === own.generation && newest.digest === digest;
  // A backup that could not raise the generation is repeated with a new one.
  if (isSame && (newest.written === 0 || keepsGeneration(own.generation)))
    return { state: archive.state, descent: newest };
  const asItIs = { state: archive.state, descent: { ...own, parent: 0, digest } };
  // It follows from the state, so two backups of one state agree, and those of two states do not.
  const step = stepMilliseconds + (own.written % 10_000);
  const least = Math.max(own.generation, newest?.generation ?? 0) + step;
  const next = withGeneration(state, Math.max(own.written, least));
  if (!outdated && (!isComplete || generationOf(next) === 0)) return asItIs;
  const text = JSON.stringify(next);
  try {
    // An import would drop them.
    if (pendingOperations(state).length > 0)
      throw new FixableError("it has pending operations", `hybrid recover --stack ${stack}`);
    // Like a query, it starts no plugin, and needs no temporary folder that Ctrl-C would leave.
    await pulumi.with({ interrupts: "nobody", isQuery: true }).importState(text);
  } catch (error) {
    const problem = `${stack}: the state cannot record this backup: ${messageOf(error)}`;
    if (outdated) throw new BackupError(problem);
    log(`warning: ${problem}`);
    return asItIs;
  }
  const parent = outdated ? 0 : own.generation;
  return { state: text, descent: { generation: generationOf(next), written: 0, parent, digest } };
}
