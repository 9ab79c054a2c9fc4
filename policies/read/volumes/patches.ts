import { toText, valueAt } from "../../../base/values";
import { known } from "../../engine/unknown";
import type { KubernetesObject } from "../kubernetesObjects";
import { replicasIn } from "../operatorClaims";
import { merged } from "../patches/merged";
import { addObject, type Doubt, isChange, pending, type Request, type Requester } from "./requests";

const idOf = (kind: unknown, name: unknown, { namespace }: KubernetesObject): string =>
  `${toText(kind)} ${namespace || "default"}/${toText(name)}`;

/** What a patch or an autoscaler does to its target. */
interface Change {
  readonly targetKind: string;
  readonly targetId: string;
  readonly spec: unknown;
  readonly isAutoscaler: boolean;
}

function changeOf(manifest: KubernetesObject): Change {
  const { kind } = manifest;
  const spec = valueAt(manifest.object, "spec");
  if (kind !== "HorizontalPodAutoscaler") {
    return {
      targetKind: kind,
      targetId: idOf(kind, manifest.name, manifest),
      spec,
      isAutoscaler: false,
    };
  }
  const targetKind = toText(valueAt(spec, "scaleTargetRef", "kind"));
  return {
    targetKind,
    targetId: idOf(targetKind, valueAt(spec, "scaleTargetRef", "name"), manifest),
    spec: { replicas: valueAt(spec, "minReplicas") },
    isAutoscaler: true,
  };
}

function isTargetOf({ targetId }: Change, { object }: Requester): boolean {
  if (object === undefined) return false;
  return known(() => idOf(object.kind, object.name, object))?.value === targetId;
}

const kindsWithClaims = ["StatefulSet", "PersistentVolumeClaim", "Cluster", "MariaDB", "MaxScale"];

/** What a change requests by itself, if the program does not declare its target. */
function withoutTarget<Entry extends Requester>(changer: Entry, { targetKind }: Change): Entry {
  if (!kindsWithClaims.includes(targetKind)) return changer;
  return {
    ...changer,
    requests: changer.requests.filter(({ gib }) => gib !== undefined),
    doubts: [{ reason: "it changes an object that the program does not declare" }],
  };
}

const autoscaled: Doubt = { reason: "an autoscaler sets its number of pods" };

/** Reads the claims of a target again, with the change. */
function withChange<Entry extends Requester>(
  target: Entry,
  manifest: KubernetesObject,
  { spec, isAutoscaler }: Change,
): Entry {
  // The volumes of the first replicas remain after a scale-down.
  const counts = [valueAt(manifest.object, "spec", "replicas"), valueAt(spec, "replicas")];
  const patch = isAutoscaler ? { replicas: Math.max(...counts.map(replicasIn)) } : spec;
  const object = { ...manifest, object: merged(manifest.object, { spec: patch }) };

  const changed: Requester = { subject: target.subject, requests: [], doubts: [] };
  addObject(changed, object);
  const byName = new Map<string, Request>(
    changed.requests.map((request) => [request.name, request]),
  );
  if (isAutoscaler && byName.size > 0) changed.doubts.push(autoscaled);
  return { ...target, object, requests: [...byName.values()], doubts: changed.doubts };
}

/** Applies the `…Patch` resources and the autoscalers of a program to their targets. */
export function withPatches<Entry extends Requester>(all: readonly Entry[]): readonly Entry[] {
  const result = all.filter((requester) => !isChange(requester));
  const apply = (changer: Entry): void => {
    const change = changer.object && changeOf(changer.object);
    if (change?.spec === undefined) return;
    const index = result.findIndex((requester) => isTargetOf(change, requester));
    const target = result[index];
    if (target?.object === undefined) result.push(withoutTarget(changer, change));
    else result[index] = withChange(target, target.object, change);
  };
  for (const changer of all.filter(isChange)) {
    const isRead = known(() => {
      apply(changer);
    });
    if (!isRead) result.push({ ...changer, requests: [], doubts: [pending] });
  }
  return result;
}
