import { fullKey } from "./configKeys";

/**
 * The commands read the settings of a program in the form of a stack file. This key of that form has what a stack file
 * cannot state. It is written only to the stack file of the lab, from which the program then takes its settings.
 */
export const programKey = "hybrid:program";

export interface ProgramFacts {
  /** The keys of the argument `settings`. Each is the section `hybrid:<key>`. */
  readonly sections: readonly string[];
  /** The argument `node` of each TalosNode. */
  readonly workers: readonly unknown[];
  /** The classes of the components besides HybridCluster and TalosNode. */
  readonly components: readonly string[];
  /** The error with which the program has ended after its HybridCluster. Workers and components can then be missing. */
  readonly failure?: string | undefined;
}

/** The settings of a program as keys of a configuration. */
export function programConfig(
  settings: object,
  facts: Omit<ProgramFacts, "sections">,
): Readonly<Record<string, unknown>> {
  const sections = Object.entries<unknown>({ ...settings }).filter(
    ([, value]) => value !== undefined,
  );
  return {
    ...Object.fromEntries(sections.map(([key, value]) => [fullKey(key), value])),
    [programKey]: { sections: sections.map(([key]) => key), ...facts },
  };
}
