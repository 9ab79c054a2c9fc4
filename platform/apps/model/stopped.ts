import { editFix, type Fix } from "../../../config/problems/fix";
import { valueAt } from "../../../base/values";

/* An entry with `stopped: true` keeps all its objects and its backups, and has no pods. */

/** @param app an entry, or a resolved application */
export const isStopped = (app: unknown): boolean => valueAt(app, "stopped") === true;

/** On the workload and the backup's CronJob of a stopped application, so that no command starts it. */
export const stoppedAnnotation = "hybrid.cluster/stopped";

/** On a workload that a restore has stopped, unless the suspended CronJob of its backup shows that. */
export const restoringAnnotation = "hybrid.cluster/restoring";

/** Keys of other tools, with the value that stops. */
const otherKeys: ReadonlyMap<string, boolean | number> = new Map<string, boolean | number>([
  ["active", false],
  ["disabled", true],
  ["enable", false],
  ["enabled", false],
  ["paused", true],
  ["replicas", 0],
  ["running", false],
  ["suspend", true],
  ["suspended", true],
]);

/** The fix for a value of the stack file that is meant to stop an application; undefined for any other. */
export function stopFix(path: readonly PropertyKey[], value: unknown): Fix | undefined {
  const [section, index, key] = path;
  const stops = path.length === 3 && section === "apps" ? otherKeys.get(String(key)) : undefined;
  if (stops === undefined || String(value) !== String(stops)) return undefined;
  return editFix(
    `replace '${String(key)}: ${String(stops)}' by 'stopped: true', which keeps its data, at hybrid:apps[${String(index)}]`,
  );
}
