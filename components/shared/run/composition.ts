import type * as pulumi from "@pulumi/pulumi";
import { handOver } from "../../../config/run/handOver";
import type { Settings } from "../../../config/sections/settings";
import { ofCluster } from "./ofCluster";

/** The components that a program has created for one cluster. */
interface Composition {
  /** The class of each component, by its name. */
  readonly components: Map<string, string>;
  /** The argument `settings`, if it is written in code. */
  written?: object;
  /** What the components and the platform add to the outputs of the cluster. */
  readonly outputs: Record<string, unknown>;
  /** Where each component saves its data, or what is lost without backups. */
  readonly backups: Record<string, string>;
  /** What a component with an operator waits for. Set by a cluster with features. */
  prerequisites?: () => readonly pulumi.Resource[];
  /** Compares the settings with the state once more. Set by the guard of the cluster. */
  checkAgain?: () => void;
}

export const compositionOf: (settings: Settings) => Composition = ofCluster(() => ({
  components: new Map(),
  outputs: {},
  backups: {},
}));

/** Lets the guard of a cluster judge the section of one of its components. */
export function guardComponent(
  { type, name }: Readonly<Record<"type" | "name", string>>,
  settings: Settings,
): void {
  const { components, checkAgain } = compositionOf(settings);
  components.set(name, type);
  handOver()?.components.push(type);
  checkAgain?.();
}
