import { typesOfUrn } from "../../../../base/pulumi/urn";
import { featureType } from "../../../../config/deployed/state/features";
import type { ProgramObject } from "../../../backups/loss/store";

/** What a run of the program may create of the applications. */
export type Stage = "storage" | "pods" | "routes";

const podKinds = ["Deployment", "StatefulSet", "DaemonSet", "Job", "Pod"];
const chartKinds = ["Release", "Chart", "ConfigFile", "ConfigGroup", "Directory"];

const isRoute = ({ kind }: ProgramObject): boolean => kind.endsWith("Route");

/** The provider also waits for the pods behind a Service. */
const needsPods = ({ kind }: ProgramObject): boolean =>
  [...podKinds, ...chartKinds, "Service"].includes(kind);

/** No data returns without the core. */
const isOfCore = ({ urn }: ProgramObject): boolean =>
  /(^|\$)hybrid:(cluster|secrets|dns|backup):/.test(typesOfUrn(urn));

const isOfFeature = ({ urn }: ProgramObject): boolean => typesOfUrn(urn).includes(featureType(""));

/**
 * Whether the program must not create an object yet. Applications without data wait for the stage `pods` too: they can
 * need those with data, and the return of data must not wait for them.
 *
 * @param held the namespaces that wait for data
 */
export function isDeferred(object: ProgramObject, stage: Stage, held: readonly string[]): boolean {
  if (isOfCore(object)) return false;
  const isHeld = held.includes(object.namespace);
  // The later objects of a feature follow this one. The admission policy is enough for a pod that no run awaits.
  if (isOfFeature(object))
    return isHeld && (isRoute(object) || (needsPods(object) && object.isAwaited));
  if (isRoute(object)) return isHeld || stage !== "routes";
  return needsPods(object) && (isHeld || stage === "storage");
}

/** The namespaces of features in the order of their creation. Other features and applications can need them. */
export const featureNamespaces = (
  objects: readonly ProgramObject[],
  held: readonly string[],
): readonly string[] => [
  ...new Set(
    objects
      .filter((object) => isOfFeature(object) && isDeferred(object, "storage", held))
      .map(({ namespace }) => namespace),
  ),
];
