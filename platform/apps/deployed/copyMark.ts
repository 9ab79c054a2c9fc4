import { z } from "zod";
import { FixableError } from "../../../base/fixableError";
import { type Json, textAt, tryParseJson } from "../../../base/json";
import { markOfUnmarkedCopy } from "../../../migrations/operations/unmarkedCopy";
import { shellWord } from "../../../base/shell";

/* What `hybrid app copy` records on the workload of an application, from its start until the application runs again. */

export const copyAnnotation = "hybrid.cluster/copy";

/** The id of its command follows it in the name of a pod. */
export const copyPodName = "hybrid-copy";

const markSchema = z.object({
  /** The id of the command that works on the copy. */
  run: z.string().optional(),
  /** That command raises it while it lives. */
  beat: z.number().optional(),
  /** The value of `--volume` whose files may be incomplete. Empty if it is unknown. */
  incomplete: z.string().optional(),
  /** The backup with its former files. */
  undo: z.string().optional(),
  /** The `--stack` of the copy. Without it, the way out would change the application of the selected stack. */
  stack: z.string().optional(),
});

export type CopyMark = z.infer<typeof markSchema>;

/** Undefined without an unfinished copy. */
export function copyMarkOf(
  workload: Json | undefined,
  pods: readonly Json[],
): CopyMark | undefined {
  const text = textAt(workload, "metadata", "annotations", copyAnnotation);
  if (text === "") return markOfUnmarkedCopy(workload, pods);
  return markSchema.safeParse(tryParseJson(text)).data ?? { incomplete: "" };
}

/** The claim in a value of `incomplete`. */
export const claimOfCopy = (volume: string): string => volume.replace(/\/.*/s, "");

export const undoCopyCommand = (app: string, volume: string, undo: string): string =>
  `hybrid app restore ${app} --at ${shellWord(undo)} --replace --volume ${shellWord(claimOfCopy(volume))}`;

/** Why an application is stopped, and the way out. Without a mark of a copy, a restore has stopped it. */
export function unfinishedJob(app: string, mark?: CopyMark): { cause: string; next: string } {
  const cause = `its ${mark ? "copy" : "restore"} is running or was interrupted`;
  const damaged = `${cause}, so its files may be incomplete`;
  if (mark === undefined) return { cause: damaged, next: `hybrid app restore ${app}` };
  const { incomplete, undo, stack } = mark;
  const ofStack = stack === undefined ? "" : ` --stack ${shellWord(stack)}`;
  if (incomplete === undefined)
    return {
      cause: `${cause}, and has changed no file`,
      next: `hybrid app restart ${app}${ofStack}`,
    };
  const again = incomplete
    ? `hybrid app copy ${app} <source> --volume ${shellWord(incomplete)} --replace${ofStack}`
    : `repeat 'hybrid app copy ${app}' with --replace`;
  const back =
    undo === undefined ? "" : `, or undo it: ${undoCopyCommand(app, incomplete, undo)}${ofStack}`;
  return { cause: damaged, next: again + back };
}

export function unfinishedJobError(app: string, mark?: CopyMark): Error {
  const { cause, next } = unfinishedJob(app, mark);
  return new FixableError(`${app}: ${cause}`, next);
}
