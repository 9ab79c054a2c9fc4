import { restoringAnnotation, stoppedAnnotation } from "../../../config/model/apps/stopped";
import {
  type JsonObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../config/base/json";
import { NotYet } from "../../base/wait";
import type { Application } from "../../stack/cluster/application";
import { hasBackupLabel, isVolumeBackup } from "../../stack/cluster/cronJob";
import {
  annotationOf,
  claimNamesOf,
  controllerOf,
  hasEnded,
  nameOf,
  nodeNameOf,
} from "../../stack/cluster/objects";
import { endEarlierJobs, isWriter } from "../../stack/cluster/writingJobs";
import { begunAnnotation, type BegunRestore, parseBegunRestore } from "./begunRestore";

export interface WorkloadSelection {
  /** Only the workloads that mount one of these claims. By default, all workloads of the namespace. */
  readonly claims?: readonly string[];
  /** Only the workload of an application with volumes, and its backups. `start` also starts them if they did not run. */
  readonly isApplication?: boolean;
}

interface Workload {
  readonly path: string;
  readonly object: JsonObject;
  readonly isCronJob: boolean;
}

/** Neither the program nor Flux removes the fields of this manager. */
const fieldManager = "hybrid-restore";

/** By the label that a controller of Flux sets: the annotation that keeps it from starting the workload again. */
const fluxPauses = {
  "kustomize.toolkit.fluxcd.io/name": "kustomize.toolkit.fluxcd.io/reconcile",
  "helm.toolkit.fluxcd.io/name": "helm.toolkit.fluxcd.io/driftDetection",
} as const;

const isMarked = (one: Workload): boolean => annotationOf(one.object, restoringAnnotation) !== "";

const replicasOf = ({ object, isCronJob }: Workload): number =>
  isCronJob
    ? Number(valueAt(object, "spec", "suspend") !== true)
    : numberAt(object, "spec", "replicas");

function mounts({ object, isCronJob }: Workload, claim: string): boolean {
  const owner = isCronJob ? objectAt(object, "spec", "jobTemplate") : object;
  return (
    claimNamesOf(objectAt(owner, "spec", "template")).includes(claim) ||
    objectsAt(object, "spec", "volumeClaimTemplates").some(
      (template) => claim.replace(/-\d+$/, "") === `${nameOf(template)}-${nameOf(object)}`,
    )
  );
}

/**
 * Stops and starts what must not run during a restore or a copy: Deployments, StatefulSets and CronJobs. An annotation
 * on each records what `start` restores.
 */
export class Workloads {
  public constructor(
    private readonly app: Application,
    private readonly selection: WorkloadSelection = {},
  ) {}

  /** False after a restore that did not finish. One of 0.4.0 has only suspended the backups. */
  public async isRunning(): Promise<boolean> {
    return !(await this.#workloads()).some(
      (one) => (isMarked(one) || isVolumeBackup(one.object)) && replicasOf(one) === 0,
    );
  }

  /** The restore that has begun to write, unless one of its workloads has run since. */
  public async begun(): Promise<BegunRestore | undefined> {
    const marked = (await this.#workloads()).filter(isMarked);
    const texts = marked.map((one) =>
      replicasOf(one) > 0 ? "" : annotationOf(one.object, begunAnnotation),
    );
    return texts.includes("") ? undefined : parseBegunRestore(texts[0] ?? "");
  }

  /** Records a restore on the workloads that `stop` has stopped. */
  public async begin(restore: BegunRestore): Promise<void> {
    for (const one of (await this.#workloads()).filter(isMarked))
      await this.#patch(one, 0, { [begunAnnotation]: JSON.stringify(restore) });
  }

  /**
   * Returns when their pods have ended. A backup can run for days, so the others run until its end.
   *
   * @param adopts the Jobs of an earlier restore go on. By default, they are ended
   */
  public async stop(adopts = false): Promise<void> {
    await this.app.cluster.announce();
    const { claims } = this.selection;
    const isOwn = (target: string): boolean => claims?.includes(target) ?? true;
    if (!adopts)
      await endEarlierJobs(this.app, (job, targets) => isWriter(job) && targets.some(isOwn));
    const workloads = await this.#workloads();
    const isInTheWay = (pod: JsonObject): boolean =>
      !isWriter(pod) && this.#isInTheWay(pod, workloads);
    const running = workloads.filter((one) => replicasOf(one) > 0);
    const backups = running.filter(({ object }) => isVolumeBackup(object));
    await this.#stop(backups, (pod) => hasBackupLabel(pod) && isInTheWay(pod));
    await this.#stop(
      running.filter((one) => !backups.includes(one)),
      isInTheWay,
    );
  }

  /** Starts what `stop` has stopped, also after Ctrl-C. A workload whose entry has `stopped: true` stays stopped. */
  public async start(): Promise<void> {
    for (const one of await this.#workloads()) {
      const mark = annotationOf(one.object, restoringAnnotation) || (this.#isOwn(one) ? "1" : "");
      const [count = "", ...keys] = mark.split(" ");
      if (!/^\d+$/.test(count)) continue;
      const pauses = Object.values(fluxPauses).filter((key) => keys.includes(key));
      const removed = Object.fromEntries(
        [restoringAnnotation, begunAnnotation, ...pauses].map((key) => [key, null]),
      );
      const isBackup = isVolumeBackup(one.object);
      const isStopped = !isBackup && annotationOf(one.object, stoppedAnnotation) === "true";
      await this.#patch(one, isStopped ? 0 : Number(count), removed);
      const end = isStopped
        ? "stays stopped, because it has 'stopped: true' in hybrid:apps"
        : "starts again";
      if (!isBackup) this.app.log(`${nameOf(one.object)} ${end}`);
    }
  }

  async #stop(
    workloads: readonly Workload[],
    isAwaited: (pod: JsonObject) => boolean,
  ): Promise<void> {
    for (const one of workloads) {
      if (!isVolumeBackup(one.object)) this.app.log(`stopping ${nameOf(one.object)} …`);
      const pauses = Object.entries(fluxPauses)
        .filter(([label]) => label in objectAt(one.object, "metadata", "labels"))
        .map(([, key]) => key)
        .filter((key) => annotationOf(one.object, key) === "");
      await this.#patch(one, 0, {
        [restoringAnnotation]: [replicasOf(one), ...pauses].join(" "),
        [begunAnnotation]: null,
        ...Object.fromEntries(pauses.map((key) => [key, "disabled"])),
      });
    }
    let reported = "";
    const look = async (): Promise<NotYet | undefined> => {
      const names = (await this.app.pods()).filter(isAwaited).map(nameOf).join(", ");
      if (names === "") return undefined;
      if (names !== reported) this.app.log(`  waiting for the end of ${names}`);
      reported = names;
      return new NotYet(names);
    };
    await this.app.wait.until(look, { what: "the end of pods", seconds: Infinity });
  }

  #isOwn({ object }: Workload): boolean {
    const { isApplication = false } = this.selection;
    return isApplication && (nameOf(object) === this.app.name || isVolumeBackup(object));
  }

  #isInTheWay(pod: JsonObject, workloads: readonly Workload[]): boolean {
    if (hasEnded(pod) || nodeNameOf(pod) === "") return false;
    const { claims, isApplication } = this.selection;
    const mounted = claimNamesOf(pod);
    if (claims || isApplication) return mounted.some((claim) => claims?.includes(claim) ?? true);
    // A ReplicaSet or a Job has the name of its owner, and a suffix.
    const controller = textAt(controllerOf(pod), "name");
    const names = [controller, controller.replace(/-[^-]+$/, "")];
    return workloads.some(({ object }) => names.includes(nameOf(object)));
  }

  /** The selected workloads, the backups first. An operator such as Knative would start its own again, so they are left out. */
  async #workloads(): Promise<readonly Workload[]> {
    const { claims, isApplication } = this.selection;
    const kinds = [
      ["apps", "deployments"],
      ["apps", "statefulsets"],
      ["batch", "cronjobs"],
    ] as const;
    const lists = kinds.map(async ([group, resource]) =>
      (await this.app.cluster.list(this.app.path(group, resource))).map((object) => ({
        object,
        path: this.app.path(group, `${resource}/${nameOf(object)}`),
        isCronJob: resource === "cronjobs",
      })),
    );
    return (await Promise.all(lists))
      .flat()
      .filter(({ object }) => controllerOf(object) === undefined)
      .filter((one) => claims?.some((claim) => mounts(one, claim)) ?? true)
      .filter((one) => !isApplication || this.#isOwn(one) || isMarked(one))
      .toSorted((a, b) => Number(isVolumeBackup(b.object)) - Number(isVolumeBackup(a.object)));
  }

  async #patch(
    { path, isCronJob }: Workload,
    replicas: number,
    annotations: JsonObject,
  ): Promise<void> {
    const body = {
      metadata: { annotations },
      spec: isCronJob ? { suspend: replicas === 0 } : { replicas },
    };
    await this.app.cluster.patch(path, body, { fieldManager });
  }
}
