import type { Event } from "../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import type { App } from "../../../platform/apps/model/app";
import { ageText } from "../../base/terminal/amounts";
import { namespaceOf, newestBy, uidOf } from "../../stack/cluster/objects";
import type { Wanted } from "../../stack/wantedSettings";
import type { Problem, State } from "./report";
import type { Snapshot } from "./snapshot";

export interface StatusContext extends Wanted {
  readonly cluster: Snapshot;
  /** The name by which `hybrid app logs` finds the pods that are judged. */
  readonly appName?: string | undefined;
  /** The entry of `hybrid:apps` that is judged, if the program creates its pods. */
  readonly entry?: { readonly path: string; readonly app: App };
  /** A restore has not ended, so `hybrid up` and `hybrid replace-node` refuse to run. */
  readonly hasOpenRestore?: boolean;
}

export const restoreCommand = ({ stack }: Wanted): string => `hybrid restore --stack ${stack}`;

/** The command that deploys the stack file now. */
export const up = (context: StatusContext): string =>
  context.hasOpenRestore ? restoreCommand(context) : `hybrid up --stack ${context.stack}`;

/** For advice that can wait for the end of a restore, such as a note. */
export const afterRestore = (context: StatusContext): StatusContext => ({
  ...context,
  hasOpenRestore: false,
});

/** Takes the place of `hybrid replace-node` during a restore. */
export const survivorRunbook = "docs/runbooks/disaster.md#a-survivor-is-off";

/** Where the owner changes what is judged, and deploys it. */
export const entryOr = (context: StatusContext, fallback: string): string =>
  context.entry ? `hybrid:${context.entry.path}, then ${up(context)}` : fallback;

/** `hybrid up` compares the stack file with the state, so it does not undo a change in the cluster. */
export const deployOr = (context: StatusContext, command: string): string =>
  context.isDeployed ? command : `${up(context)}. If it finds no change: ${command}`;

/** The next step for an object of the program that the cluster lacks, or for a field that the program sets. */
export const recreate = (context: StatusContext): string =>
  context.hasOpenRestore ? restoreCommand(context) : `${up(context)} --refresh`;

/** How long a controller may take, and how long a maintenance or a copy of data. */
export const [hourSeconds, daySeconds] = [3_600, 86_400];

/** A wait becomes a failure. @param since absent or empty if the cluster has no time for it */
export function limited(
  cluster: Snapshot,
  wait: Problem,
  since: string | undefined,
  state: State,
  limitSeconds: number = hourSeconds,
): Problem {
  const age = cluster.secondsSince(since);
  if (!since || age <= limitSeconds) return wait;
  return { ...wait, state, cause: `${wait.cause}; this began ${ageText(age)}`, isOverdue: true };
}

export const timeOf = (event: Event): string =>
  event.series?.lastObservedTime ?? event.lastTimestamp ?? event.eventTime ?? "";

export const isAbout = (event: Event, object: KubernetesObject): boolean =>
  (event.involvedObject?.uid ?? "") === uidOf(object);

/** The newest warning about an object. @param reasons default: all */
export function lastWarning(
  cluster: Snapshot,
  object: KubernetesObject,
  reasons?: readonly string[],
): Event | undefined {
  const warnings = cluster
    .in(namespaceOf(object) || "default", "warnings")
    .filter((event) => isAbout(event, object))
    .filter((event) => reasons?.includes(event.reason ?? "") ?? true);
  return newestBy(warnings, timeOf);
}

/** The message of the newest warning about an object; empty without one. */
export const lastWarningText = (
  cluster: Snapshot,
  object: KubernetesObject,
  reasons?: readonly string[],
): string => lastWarning(cluster, object, reasons)?.message ?? "";
