import type { Settings } from "../../../config/sections/settings";
import { ofCluster } from "./ofCluster";

/** The components that a program has created for one cluster. */
interface Composition {
  /** The class of each component, by its name. */
  readonly components: Map<string, string>;
  /** Compares the settings with the state once more. Set by the guard of the cluster. */
  checkAgain?: () => void;
}

export const compositionOf: (settings: Settings) => Composition = ofCluster(() => ({
  components: new Map(),
}));

/** Lets the guard of a cluster judge the section of one of its components. */
export function guardComponent(
  { type, name }: Readonly<Record<"type" | "name", string>>,
  settings: Settings,
): void {
  const { components, checkAgain } = compositionOf(settings);
  components.set(name, type);
  checkAgain?.();
}
