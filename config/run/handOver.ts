/*
 * A command learns the settings of a program by running it once, without the engine. Nothing is created in that run,
 * and no Output resolves. The components hand over what the program has written.
 */

/** What a program tells the command that runs it. */
export interface HandOver {
  /** The argument `settings` of each HybridCluster, as JSON has it. */
  readonly clusters: { readonly name: string; readonly settings: unknown }[];
  /** The argument `node` of each TalosNode. */
  readonly workers: unknown[];
  /** The classes of the other components. */
  readonly components: string[];
  /** The program has called `loadConfig()`, so its settings are in the stack file. */
  readsStackFile: boolean;
}

/** Global, because the command can be another installation of the package than the one that the program imports. */
const key = Symbol.for("hybrid.handOver");

/** Undefined in every run but that of a command which asks for the settings. */
export const handOver = (): HandOver | undefined =>
  Reflect.get(globalThis, key) as HandOver | undefined;

export function startHandOver(): HandOver {
  const empty: HandOver = { clusters: [], workers: [], components: [], readsStackFile: false };
  Reflect.set(globalThis, key, empty);
  return empty;
}
