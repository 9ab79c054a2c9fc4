import {
  inferenceName,
  inferenceNamespace as namespace,
  listedName,
  modelAnnotation,
} from "../../../components/gpuInference/names";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import type { ContainerStatus, Job, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../base/messageOf";
import * as objects from "../../stack/cluster/objects";
import type { ClusterReader } from "../pods/podReport";
import { jobCause } from "./applications";
import { lostGpuProblem } from "./components/gpu";
import { afterRestore, daySeconds, limited, recreate, type StatusContext, up } from "./context";
import { askNode } from "./disks";
import { settlingSeconds } from "./starting";
import { type ModelStatus, type Problem, type Report, worstOf } from "./report";
import { workloadsIn } from "./workloads";

export const noGpu = {
  kind: "device",
  state: "degraded",
  cause: "Ollama has found no GPU, so the models run on the processor",
  next: `kubectl -n ${namespace} rollout restart deployment ${inferenceName} (docs/runbooks/alerts.md#modelserverwithoutgpu)`,
} as const satisfies Problem;

const containerOf = (pod: Pod | undefined): ContainerStatus | undefined =>
  pod?.status?.containerStatuses?.[0];

/** Why the server lacks a model. @param isAbsent false if its list is unknown */
function problemOf(context: StatusContext, name: string, isAbsent: boolean): Problem | undefined {
  const { cluster } = context;
  const failed = (text: string, next: string, detail?: string): Problem => {
    const cause = `the model ${name} ${text}`;
    return { kind: "job", state: "degraded", cause, next, detail, namespace };
  };
  const isOwn = (download: Job): boolean =>
    objects.annotationOf(download, modelAnnotation) === name;
  const job = objects.newestBy(cluster.in(namespace, "jobs").filter(isOwn), objects.createdAt);
  const end = job?.status?.completionTime;
  if (!isAbsent && (!job || end)) return undefined;
  if (!job) return failed("has no download", recreate(context));
  const pull = `kubectl -n ${namespace} exec deploy/${inferenceName} -c ollama -- ollama pull ${name}`;
  if (end && cluster.secondsSince(end) > settlingSeconds) return failed("was deleted", pull);
  const pods = cluster.in(namespace, "pods").filter(objects.isActive);
  const pod = pods.find(
    (candidate) => objects.labelOf(candidate, "job-name") === objects.nameOf(job),
  );
  const { state, lastState } = containerOf(pod) ?? {};
  const reason = [state?.terminated?.message, lastState?.terminated?.message].find(Boolean);
  const start = state?.running?.startedAt;
  const fix = `check its name, and 'version' and 'volumeGiB' of hybrid:inference, then ${up(context)}. The cluster tries again within 5 minutes`;
  const hasRecovered = start && cluster.secondsSince(start) > settlingSeconds;
  if (reason && !hasRecovered) return failed("cannot be downloaded", fix, reason.trim());
  const ofPod = jobCause(context, job);
  // A download waits for the server's node, and for room on it.
  if (ofPod && (!pod || objects.nodeNameOf(pod)))
    return failed(`cannot be downloaded: ${ofPod.cause}`, ofPod.next, ofPod.detail);
  const text = start || end ? "is downloading" : "waits for its download";
  const wait = failed(text, "wait, then hybrid status", ofPod?.cause);
  const since = objects.createdAt(job);
  return limited(cluster, { ...wait, state: "pending" }, since, "degraded", daySeconds);
}

/** Adds the models and the GPU, which components/gpuInference/serve.sh reports in the log of the server. */
export async function withModels(
  api: ClusterReader,
  context: StatusContext,
  report: Report,
): Promise<Report> {
  const { cluster, settings } = context;
  const row = report.platform.find(({ name }) => name === inferenceName);
  if (row === undefined) return report;
  const server = workloadsIn(cluster, namespace).find(({ name }) => name === inferenceName);
  // A pod of the lab has no container.
  const pod = server?.pods.find(
    (candidate) => isReady(candidate) && containerOf(candidate)?.containerID,
  );
  const path = `/api/v1/namespaces/${namespace}/pods/${objects.nameOf(pod)}/log`;
  const query = { container: "ollama", sinceSeconds: "60" };
  let silence = `the server does not report them. Fix: ${up(afterRestore(context))}, then hybrid verify --only models`;
  const asked = pod ? askNode(api, path, query) : undefined;
  const log = (await asked?.catch((error: unknown) => void (silence = messageOf(error)))) ?? "";
  const [, gpus, list] = [...log.matchAll(/^hybrid: (?:\w+ (\d))? models (.*)/gm)].at(-1) ?? [];
  // The server looks for its GPU only at its start. Without one on the node, a restart would leave it pending.
  const lostGpu = pod && lostGpuProblem(context, objects.nodeNameOf(pod));
  const ofGpu = lostGpu ?? (gpus === "0" ? noGpu : undefined);
  const problems: Problem[] = [...row.problems, ...(ofGpu ? [ofGpu] : [])];
  const models = settings.inference.models.map(({ name }): ModelStatus => {
    if (lostGpu) return { name, state: "unknown" };
    if (list?.split(" ").map(listedName).includes(listedName(name)))
      return { name, state: "ready" };
    const problem = problemOf(context, name, list !== undefined);
    if (problem === undefined) return { name, state: "unknown" };
    problems.push(problem);
    return { name, state: problem.state === "pending" ? "downloading" : "failed" };
  });
  const state = worstOf([row, ...problems].map((judged) => judged.state));
  const platform = report.platform.map((part) =>
    part === row ? { ...row, state, problems } : part,
  );
  const unread = [...report.unread, ...(pod && !gpus ? [`GPU and models: ${silence}`] : [])];
  return { ...report, platform, models, unread };
}
