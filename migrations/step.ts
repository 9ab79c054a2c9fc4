import type { StateResource } from "../base/pulumi/state";

/** What a step reads. A state and the old side of a plan both have it. */
export type StoredResource = Pick<StateResource, "urn" | "retainOnDelete">;

/**
 * The options that a step can set. They change no operation of the engine's plan, so a preview can show them without
 * an import. No step can change an input, an output or a secret.
 */
export type ResourceChange = Pick<StateResource, "retainOnDelete">;

/** A step is due exactly if it would change a state. So a state has no format number, and a step can be repeated. */
export interface MigrationStep {
  /** Completes "the state must be migrated to …". */
  readonly title: string;
  /** A pure function. @returns by URN, the change of each resource that does not have today's form */
  readonly changes: (resources: readonly StoredResource[]) => ReadonlyMap<string, ResourceChange>;
}

/** The engine deletes a resource with the options in the state, and not with those of the program. */
export const retainWhere =
  (matches: (urn: string) => boolean): MigrationStep["changes"] =>
  (resources) =>
    new Map(
      resources
        .filter(({ urn, retainOnDelete }) => matches(urn) && retainOnDelete !== true)
        .map(({ urn }) => [urn, { retainOnDelete: true }]),
    );
