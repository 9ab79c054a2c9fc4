import { setTimeout as sleep } from "node:timers/promises";
import { backupLabel } from "../../platform/backups/components/names";
import type { Job, Pod } from "../../base/kubernetes/kinds/builtIn";
import {
  controllerOf,
  findNamed,
  hasCondition,
  isActive,
  labelOf,
  nameOf,
  namespaceOf,
} from "../stack/cluster/objects";
import { progressIn, type ResticProgress } from "../stack/cluster/resticProgress";
import type { ClusterReader } from "./pods/podReport";

/** A backup with restic that is under way. */
export interface RunningBackup {
  /** Its CronJob as `<namespace>/<name>`, or `claimKey`. */
  readonly key: string;
  /** Only of a claim or database without a CronJob of its own. */
  readonly claim?: { readonly owner: string; readonly kind: string; readonly name: string };
  /** Empty if the log cannot be read. */
  readonly progress: Partial<ResticProgress>;
}

export const claimKey = ({ owner, kind, name }: NonNullable<RunningBackup["claim"]>): string =>
  [owner, kind, name].join("/");

const [label = ""] = Object.keys(backupLabel);
/** Ten minutes of progress. */
const query = { tailLines: "60", limitBytes: "65536" };
const logMilliseconds = 5_000;

/** The pods of restores have the same label, and a Job without a CronJob. */
function subjectOf(pod: Pod, jobs: readonly Job[]): Omit<RunningBackup, "progress"> | undefined {
  const [owner, controller] = [namespaceOf(pod), controllerOf(pod)];
  if (controller?.kind === "PersistentVolumeClaim") {
    const variables = pod.spec?.containers?.[0]?.env ?? [];
    const value = (key: string): string => variables.find(({ name }) => name === key)?.value ?? "";
    const kind = value("SERIES") === "database" ? "database" : "volumes";
    const claim = { owner, kind, name: value("NAME") };
    return { key: claimKey(claim), claim };
  }
  const job = findNamed(
    jobs.filter((candidate) => namespaceOf(candidate) === owner),
    controller?.name ?? "",
  );
  const cronJob = job && controllerOf(job);
  return cronJob ? { key: `${owner}/${cronJob.name ?? ""}` } : undefined;
}

/** Sends one request for the log of each running backup. One whose log shows no progress yet does not count. */
export async function runningBackups(
  api: Pick<ClusterReader, "askText">,
  { pods, jobs }: { readonly pods: readonly Pod[]; readonly jobs: readonly Job[] },
): Promise<readonly RunningBackup[]> {
  const found = pods
    .filter((pod) => labelOf(pod, label) !== "" && isActive(pod) && hasCondition(pod, "Ready"))
    .map(async (pod) => {
      const subject = subjectOf(pod, jobs);
      if (subject === undefined) return [];
      const path = `/api/v1/namespaces/${namespaceOf(pod)}/pods/${nameOf(pod)}/log`;
      const progress = await Promise.race([
        api.askText({ method: "GET", path, query }).then(progressIn, () => ({})),
        sleep(logMilliseconds, {}, { ref: false }),
      ]);
      return progress === undefined ? [] : [{ ...subject, progress }];
    });
  return (await Promise.all(found)).flat();
}
