import { setTimeout as sleep } from "node:timers/promises";
import { restoringAnnotation, stoppedAnnotation } from "../../../config/apps/stopped";
import {
  type Json,
  type JsonObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../config/json";
import { controllerOf, nameOf, nodeNameOf } from "../../stack/cluster/objects";
import type { BackupContext, Holder, Log } from "./holder";

/** What must not run during a restore. */
export interface Users {
  /** False after a restore that did not finish. */
  isRunning(): Promise<boolean>;
  stop(): Promise<void>;
  /** Also works after Ctrl-C. */
  start(): Promise<void>;
}

type Selection = NonNullable<Holder["users"]>;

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

const annotationOf = ({ object }: Workload, key: string): string =>
  textAt(object, "metadata", "annotations", key);

const replicasOf = ({ object, isCronJob }: Workload): number =>
  isCronJob
    ? Number(valueAt(object, "spec", "suspend") !== true)
    : numberAt(object, "spec", "replicas");

export const mountedBy = (podSpec: Json): readonly string[] =>
  objectsAt(podSpec, "volumes").map((volume) =>
    textAt(volume, "persistentVolumeClaim", "claimName"),
  );

function mounts({ object, isCronJob }: Workload, claim: string): boolean {
  const owner = isCronJob ? objectAt(object, "spec", "jobTemplate") : object;
  return (
    mountedBy(objectAt(owner, "spec", "template", "spec")).includes(claim) ||
    objectsAt(object, "spec", "volumeClaimTemplates").some(
      (template) => claim.replace(/-\d+$/, "") === `${nameOf(template)}-${nameOf(object)}`,
    )
  );
}

/** Deployments, StatefulSets and CronJobs. An annotation on each records what `start` sets back. */
export class Workloads implements Users {
  public constructor(
    private readonly context: Pick<BackupContext, "cluster" | "interruption">,
    private readonly selection: Selection,
    private readonly log: Log,
  ) {}

  public async isRunning(): Promise<boolean> {
    return !(await this.#workloads()).some(
      (one) => annotationOf(one, restoringAnnotation) !== "" && replicasOf(one) === 0,
    );
  }

  public async stop(): Promise<void> {
    const workloads = await this.#workloads();
    for (const one of workloads.filter((workload) => replicasOf(workload) > 0)) {
      this.log(`stopping ${nameOf(one.object)} …`);
      const pauses = Object.entries(fluxPauses)
        .filter(([label]) => label in objectAt(one.object, "metadata", "labels"))
        .map(([, key]) => key)
        .filter((key) => annotationOf(one, key) === "");
      await this.#patch(one, 0, {
        [restoringAnnotation]: [replicasOf(one), ...pauses].join(" "),
        ...Object.fromEntries(pauses.map((key) => [key, "disabled"])),
      });
    }
    for (let reported = ""; ;) {
      const pods = await this.#list("api/v1", "pods");
      const names = pods
        .filter((pod) => this.#isInTheWay(pod, workloads))
        .map(nameOf)
        .join(", ");
      if (names === "") return;
      if (names !== reported) this.log(`  waiting for the end of ${names}`);
      reported = names;
      await sleep(500, undefined, { signal: this.context.interruption });
    }
  }

  public async start(): Promise<void> {
    for (const one of await this.#workloads()) {
      const [count = "", ...keys] = annotationOf(one, restoringAnnotation).split(" ");
      if (!/^\d+$/.test(count)) continue;
      const pauses = Object.values(fluxPauses).filter((key) => keys.includes(key));
      const removed = Object.fromEntries(
        [restoringAnnotation, ...pauses].map((key) => [key, null]),
      );
      const isStopped = annotationOf(one, stoppedAnnotation) === "true";
      await this.#patch(one, isStopped ? 0 : Number(count), removed);
      if (!isStopped) this.log(`${nameOf(one.object)} starts again`);
    }
  }

  #isInTheWay(pod: JsonObject, workloads: readonly Workload[]): boolean {
    const hasEnded = ["Succeeded", "Failed"].includes(textAt(pod, "status", "phase"));
    if (hasEnded || nodeNameOf(pod) === "") return false;
    const { claims } = this.selection;
    if (claims) return mountedBy(objectAt(pod, "spec")).some((claim) => claims.includes(claim));
    // A ReplicaSet or a Job has the name of its owner, and a suffix.
    const controller = textAt(controllerOf(pod), "name");
    const names = [controller, controller.replace(/-[^-]+$/, "")];
    return workloads.some(({ object }) => names.includes(nameOf(object)));
  }

  /** Without those of an operator, such as Knative, which would start them again. */
  async #workloads(): Promise<readonly Workload[]> {
    const { namespace, claims } = this.selection;
    const kinds = [
      ["apis/apps/v1", "deployments"],
      ["apis/apps/v1", "statefulsets"],
      ["apis/batch/v1", "cronjobs"],
    ] as const;
    const lists = kinds.map(async ([api, resource]) =>
      (await this.#list(api, resource)).map((object) => ({
        object,
        path: `/${api}/namespaces/${namespace}/${resource}/${nameOf(object)}`,
        isCronJob: resource === "cronjobs",
      })),
    );
    return (await Promise.all(lists))
      .flat()
      .filter(({ object }) => controllerOf(object) === undefined)
      .filter((one) => claims?.some((claim) => mounts(one, claim)) ?? true);
  }

  async #list(api: string, resource: string): Promise<readonly JsonObject[]> {
    const path = `/${api}/namespaces/${this.selection.namespace}/${resource}`;
    return objectsAt(await this.context.cluster.ask({ method: "GET", path }), "items");
  }

  async #patch(
    { path, isCronJob }: Workload,
    replicas: number,
    annotations: JsonObject,
  ): Promise<void> {
    await this.context.cluster.ask({
      method: "PATCH",
      path,
      query: { fieldManager },
      contentType: "application/merge-patch+json",
      body: {
        metadata: { annotations },
        spec: isCronJob ? { suspend: replicas === 0 } : { replicas },
      },
    });
  }
}
