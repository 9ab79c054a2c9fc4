import { isRecord, lazyRecord, toText, valueAt } from "../../../config/base/values";
import { known } from "../../engine/unknown";
import type { KubernetesObject } from "../kubernetesObjects";
import { replicasIn } from "../operatorClaims";
import { addObject, isChange, pending, type Requester } from "./requests";

/** The entries of a list are added, as those of `volumes` are. */
function merged(base: unknown, patch: unknown): unknown {
  if (Array.isArray(base) && Array.isArray(patch)) return [base, patch].flat();
  if (!isRecord(base) || !isRecord(patch)) return patch ?? base;
  const keys = [...Object.keys(base), ...Object.keys(patch)];
  return lazyRecord(
    Object.fromEntries(keys.map((key) => [key, () => merged(base[key], patch[key])])),
  );
}

const idOf = (kind: unknown, name: unknown, { namespace }: KubernetesObject): string =>
  `${toText(kind)} ${namespace || "default"}/${toText(name)}`;

/** The object that a patch or an autoscaler changes. */
function changeOf(one: KubernetesObject) {
  const spec = valueAt(one.object, "spec");
  if (one.kind !== "HorizontalPodAutoscaler") return { id: idOf(one.kind, one.name, one), spec };
  const at = (key: string): unknown => valueAt(spec, "scaleTargetRef", key);
  const doubt = { reason: "an autoscaler sets its number of pods" };
  return {
    id: idOf(at("kind"), at("name"), one),
    spec: { replicas: valueAt(spec, "minReplicas") },
    doubt,
  };
}

/** Applies the `…Patch` resources and the autoscalers of a program to their targets. */
export function withPatches<One extends Requester>(all: readonly One[]): readonly One[] {
  const result = all.filter((one) => !isChange(one));
  const apply = (change: One, changer: KubernetesObject): void => {
    const { id, spec, doubt } = changeOf(changer);
    if (spec === undefined) return;
    const index = result.findIndex(
      ({ object }) => object && known(() => idOf(object.kind, object.name, object))?.value === id,
    );
    const target = result[index];
    if (target?.object === undefined) {
      if (!/^(StatefulSet|PersistentVolumeClaim|Cluster|MariaDB|MaxScale) /.test(id))
        return void result.push(change);
      const doubts = [{ reason: "it changes an object that the program does not declare" }];
      const requests = change.requests.filter(({ gib }) => gib !== undefined);
      return void result.push({ ...change, requests, doubts });
    }
    // The volumes of the first replicas remain after a scale-down.
    const counts = [valueAt(target.object.object, "spec", "replicas"), valueAt(spec, "replicas")];
    const highest = doubt ? { replicas: Math.max(...counts.map(replicasIn)) } : spec;
    const object = { ...target.object, object: merged(target.object.object, { spec: highest }) };
    const read: Requester = { subject: target.subject, requests: [], doubts: [] };
    addObject(read, object);
    const byName = new Map(read.requests.map((one) => [one.name, { ...one, newTo: "all" }]));
    const doubts = [...read.doubts, ...(doubt && byName.size > 0 ? [doubt] : [])];
    result[index] = { ...target, object, requests: [...byName.values()], doubts };
  };
  for (const change of all.filter(isChange)) {
    const isRead = known(() => {
      if (change.object) apply(change, change.object);
    });
    if (!isRead) result.push({ ...change, requests: [], doubts: [pending] });
  }
  return result;
}
