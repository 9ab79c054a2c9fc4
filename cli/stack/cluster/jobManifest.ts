import { randomBytes } from "node:crypto";
import { refusalCode } from "../../../platform/backups/components/names";
import type { Job, Pod, Volume } from "../../../base/kubernetes/kinds/builtIn";
import { checksumOf } from "../../base/files/checksum";
import type { Application } from "./application";
import { claimsOfCronJob, podOfCronJob } from "./cronJob";
import { isAdoptable, type JobStep } from "./jobStep";
import { claimNamesOf, isActive, nameOf, nodeNameOf, selectorOf, uidOf } from "./objects";
import { writesAnnotation } from "./writingJobs";

type PodSpec = NonNullable<Pod["spec"]>;
type Affinity = NonNullable<PodSpec["affinity"]>;

/** restic itself repeats each request for 15 minutes. A complete Job waits a week for the next command. */
const writerSpec = {
  backoffLimit: 3,
  ttlSecondsAfterFinished: 7 * 86_400,
  podFailurePolicy: {
    rules: [
      { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] },
      { action: "FailJob", onExitCodes: { operator: "In", values: [refusalCode] } },
    ],
  },
};

const isPlaced = (pod: Pod): boolean => isActive(pod) && nodeNameOf(pod) !== "";

/** The name of an adoptable Job follows from what it does. New disks under the same claim names give another name. */
export async function jobNameOf(app: Application, step: JobStep): Promise<string> {
  const { template, script, variables, claims } = step;
  if (!isAdoptable(step)) return `${nameOf(template)}-${randomBytes(4).toString("hex")}`;
  const mounted = claimNamesOf(podOfCronJob(template));
  const disks = (await app.cluster.list(app.path("core", "persistentvolumeclaims")))
    .filter((claim) => mounted.includes(nameOf(claim)))
    .map((claim) => uidOf(claim));
  const writes =
    step.kind === "write" ? { targets: step.targets, restoreId: step.restoreId } : undefined;
  const work = JSON.stringify([script, variables, writes, claims, disks]);
  return `${nameOf(template)}-${checksumOf(work).slice(0, 8)}`;
}

/** A backup runs beside the pod that mounts the volumes. Without that pod, its pod affinity matches no node. */
async function affinityOf(app: Application, { kind, template }: JobStep): Promise<Affinity> {
  const ownPod = podOfCronJob(template);
  const affinity = ownPod.spec?.affinity ?? {};
  const isUser = (pod: Pod): boolean =>
    isPlaced(pod) && claimNamesOf(pod).some((claim) => claimNamesOf(ownPod).includes(claim));
  const user = kind === "verification" && (await app.pods()).find(isUser);
  if (user) {
    const matchFields = [{ key: "metadata.name", operator: "In", values: [nodeNameOf(user)] }];
    const required = { nodeSelectorTerms: [{ matchFields }] };
    return { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
  }
  const { podAffinity, ...others } = affinity;
  const [term] = podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  if (term === undefined) return affinity;
  const neighbors = await app.pods(selectorOf(term.labelSelector));
  return neighbors.some(isPlaced) ? affinity : others;
}

/** The pod of the CronJob, with the script, the claims and the variables of the step. */
function podSpecOf(step: JobStep, affinity: Affinity): PodSpec {
  const { template, script, claims = claimsOfCronJob(template), variables = {} } = step;
  const pod = podOfCronJob(template);
  const unused = claimsOfCronJob(template).filter((claim) => !claims.includes(claim));
  const isUsed = ({ name = "" }: Pick<Volume, "name">): boolean => !unused.includes(name);
  const values = { RESTIC_PROGRESS_FPS: "0.1", ...variables };
  return {
    ...pod.spec,
    affinity,
    // A backup removes its lock at SIGTERM. The shell of a restore ignores that signal.
    terminationGracePeriodSeconds: script === undefined ? 10 : 1,
    volumes: (pod.spec?.volumes ?? []).filter(isUsed),
    initContainers: (pod.spec?.initContainers ?? []).map((container) => ({
      ...container,
      volumeMounts: (container.volumeMounts ?? []).filter(isUsed),
    })),
    containers: (pod.spec?.containers ?? []).map((container) => ({
      ...container,
      ...(script !== undefined && { command: ["/bin/sh", "-c", script] }),
      volumeMounts: (container.volumeMounts ?? []).filter(isUsed),
      env: [
        ...(container.env ?? []).filter(({ name = "" }) => !(name in values)),
        ...Object.entries(values).map(([name, value]) => ({ name, value })),
      ],
    })),
  };
}

export async function jobManifest(app: Application, step: JobStep, name: string): Promise<Job> {
  const { template, script } = step;
  // The Job of the CronJob's own command stays in its history. Kubernetes deletes any other Job after a day.
  const isInHistory = script === undefined;
  const owner = {
    apiVersion: "batch/v1",
    kind: "CronJob",
    name: nameOf(template),
    uid: uidOf(template),
    controller: true,
  };
  const marks =
    step.kind === "write" ? { annotations: { [writesAnnotation]: step.targets.join(" ") } } : {};
  const templateSpec = template.spec?.jobTemplate?.spec ?? {};
  const { activeDeadlineSeconds: _deadline, ...withoutDeadline } = templateSpec;
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name, ownerReferences: isInHistory ? [owner] : [], ...marks },
    spec: {
      ...(!isInHistory && { ttlSecondsAfterFinished: 86_400 }),
      ...(isAdoptable(step) ? withoutDeadline : templateSpec),
      ...(step.kind === "write" ? writerSpec : { backoffLimit: 0 }),
      template: {
        metadata: { ...podOfCronJob(template).metadata, ...marks },
        spec: podSpecOf(step, await affinityOf(app, step)),
      },
    },
  };
}
