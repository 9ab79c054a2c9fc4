import { editFix } from "../../problems/fix";
import { hasVendor, isUntainted, isVm } from "../../model/nodes/topology";
import { volumesGiBOf } from "../../model/storage/volumeClasses";
import type { Problem } from "../../problems/problem";
import { hasValidRoles, homeNodesOf, type PartialSettings, withoutWorkers } from "../common/check";

/** Pods at home need some place for volumes. */
export function machineRoom(settings: PartialSettings): readonly Problem[] {
  if (!hasValidRoles(settings) || !hasVendor(settings, "nobody")) return [];
  const workers = homeNodesOf(withoutWorkers(settings)).filter(({ node }) => isUntainted(node));
  const [first] = workers;
  if (first === undefined || workers.some(({ node }) => isVm(node) || volumesGiBOf(node) > 0))
    return [];
  const path = `${first.path}.machine.volumesGiB`;
  const message = "is missing, expected a size, because no other node at home has room for volumes";
  return [
    {
      path,
      message,
      cause: "missing",
      ...editFix(`set hybrid:${path}, or add 'dataDisk' beside it`),
    },
  ];
}
