import { type Json, textAt } from "../../../base/json";
import type { ExportedState } from "../../../base/pulumi/state";
import { checksumOf } from "../../base/files/checksum";
import { generationOf } from "../../stack/state/generation";
import type { Archive } from "./archive";
import { comparableState } from "./state";

/*
 * A backup of a changed state or project first raises the generation of the state, and only if no backup is ahead of
 * it. So a state descends from a backup if it has at least its generation, whatever the clocks say.
 */

/** The place of a state among the states of its stack. */
export interface Position {
  readonly generation: number;
  /** When Pulumi wrote the state. It orders the states of one generation, and is 0 for the backup that began it. */
  readonly written: number;
}

/** What a destination records in clear beside a backup, so that a machine without the age identity can compare. */
export interface Descent extends Position {
  /** The generation from which this one descends; 0 for none. */
  readonly parent: number;
  /** The result of `digestOf`. */
  readonly digest: string;
}

export const positionOf = (state: ExportedState): Position => ({
  generation: generationOf(state),
  written: Date.parse(textAt(state.deployment as unknown as Json, "manifest", "time")) || 0,
});

/** Negative if the first is behind the second. */
export const comparePositions = (a: Position, b: Position): number =>
  a.generation - b.generation || a.written - b.written;

/** Changes with the state and the project. It omits `backup.yaml`, which can name a folder of one machine. */
export function digestOf(
  state: ExportedState,
  { files, content }: Pick<Archive, "files" | "content">,
): string {
  const project = Object.entries({ ...files, ...content?.files })
    .filter(([name]) => name !== "backup.yaml")
    .toSorted(([a], [b]) => (a < b ? -1 : 1));
  return checksumOf(JSON.stringify([comparableState(state), project])).slice(0, 16);
}
