import type { ResourceValidationArgs } from "@pulumi/policy";
import { resourceType } from "../../base/pulumi/resourceTypes";

/** Notes of the rules during a run, without duplicates. A rule at the end of the run reports them. */
export class RunNotes<T> {
  readonly #notes = new Map<string, T>();

  public note(note: T): void {
    this.#notes.set(JSON.stringify(note), note);
  }

  /** Deletes the notes of an earlier run that did not finish. */
  public beginAt({ type }: ResourceValidationArgs): void {
    // The stack is the first resource of every run.
    if (type === resourceType.stack) this.#notes.clear();
  }

  /** Returns all notes and deletes them. */
  public take(): readonly T[] {
    const notes = [...this.#notes.values()];
    this.#notes.clear();
    return notes;
  }
}
