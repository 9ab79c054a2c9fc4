import { randomBytes } from "node:crypto";
import { FixableError } from "../../../../../base/fixableError";
import type {
  CronJob,
  Job,
  Volume,
  VolumeMount,
} from "../../../../../base/kubernetes/kinds/builtIn";
import { NotYet } from "../../../../base/wait";
import type { Application } from "../../../../stack/cluster/application";
import { claimsOfCronJob } from "../../../../stack/cluster/cronJob";
import { nameOf, phaseOf } from "../../../../stack/cluster/objects";
import type { StackContext } from "../../../../stack/context";
import { containerObstacle, containersIn } from "../../containers";
import {
  BrokenStreamError,
  type Chunks,
  confirmation,
  execScript,
  kubectlProgram,
  pipeThrough,
} from "../../copy/streams";

/** Runs restic in the cluster. Its output ends only after restic has succeeded. @throws BrokenStreamError */
export type Restic = (...args: readonly string[]) => Chunks;

/** Ends the pod of a killed command, when restic has not run for five minutes. */
const idleScript = `idle=0
while [ "$idle" -lt 150 ]; do
  sleep 2
  if pidof restic >/dev/null; then idle=0; else idle=$((idle + 1)); fi
done`;

const resticScript = `restic --no-lock "$@"; printf ${confirmation}`;

/** The pod of a CronJob without its claims. */
function readerJob(template: CronJob, name: string): Job {
  const pod = template.spec?.jobTemplate?.spec?.template;
  const { activeDeadlineSeconds: _deadline, initContainers: _steps, ...own } = pod?.spec ?? {};
  const isKept = (volume: Volume | VolumeMount): boolean =>
    !claimsOfCronJob(template).includes(volume.name ?? "");
  const spec = {
    ...own,
    restartPolicy: "Never",
    terminationGracePeriodSeconds: 1,
    volumes: (own.volumes ?? []).filter(isKept),
    containers: (own.containers ?? []).map((container) => ({
      ...container,
      command: ["/bin/sh", "-c", idleScript],
      volumeMounts: (container.volumeMounts ?? []).filter(isKept),
    })),
  };
  const limits = { backoffLimit: 0, ttlSecondsAfterFinished: 0, activeDeadlineSeconds: 7 * 86_400 };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name },
    spec: { ...limits, template: { ...pod, spec } },
  };
}

/** The stream before its `confirmation`. kubectl can report success after a broken connection. */
async function* confirmed(chunks: Chunks): Chunks {
  let tail = Buffer.alloc(0);
  for await (const chunk of chunks) {
    const all = Buffer.concat([tail, chunk]);
    tail = all.subarray(-confirmation.length);
    yield all.subarray(0, -confirmation.length);
  }
  if (tail.toString() !== confirmation) throw new BrokenStreamError("no confirmation has arrived");
}

/** Gives the work a pod that reads the backups of a namespace, and deletes it afterwards. */
export async function withReader(
  context: StackContext,
  app: Application,
  template: CronJob,
  work: (restic: Restic) => Promise<void>,
): Promise<void> {
  const name = `read-backup-${randomBytes(4).toString("hex")}`;
  const look = async (): Promise<string | NotYet> => {
    const [pod = {}] = await app.pods(`batch.kubernetes.io/job-name=${name}`);
    if (phaseOf(pod) === "Running") return nameOf(pod);
    return new NotYet(containersIn(pod).map(containerObstacle).join(""));
  };
  const failure = (reason: string): Error =>
    new Error(
      `${app.name}: reading the backup failed: ${reason}\nFix: 'hybrid doctor' checks the bucket. If this backup is damaged, choose another --at`,
    );
  try {
    app.log("opening the backup …");
    await app.cluster.create(app.path("batch", "jobs"), readerJob(template, name));
    const fix = "'hybrid status' shows a node that is down";
    const pod = await app.wait.until(look, {
      what: "the pod that reads the backup",
      seconds: 300,
      fix,
    });
    await work(async function* restic(...args) {
      const exec = [...execScript(app.name, pod, resticScript), ...args];
      yield* confirmed(pipeThrough(context, await kubectlProgram(app, exec, failure)));
    });
  } catch (error) {
    if (!(error instanceof BrokenStreamError)) throw error;
    throw new FixableError(
      `${app.name}: the connection has broken: ${error.message}\nNothing was saved`,
      "repeat the command",
      { cause: error },
    );
  } finally {
    await app.cluster.impatient
      .remove(app.path("batch", `jobs/${name}`), { propagationPolicy: "Background" })
      .catch(() => {
        app.log(`the Job ${name} ends by itself, five minutes after its last read`);
      });
  }
}
