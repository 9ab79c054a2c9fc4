import { charts } from "../../../catalog";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import { objectsAt, valueAt } from "../../../base/json";
import { fieldManager } from "../../../base/kubernetes/fieldManager";
import type { ManagedFieldsEntry, Pod } from "../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { isExternal } from "../../../platform/apps/model/external";
import { resolvedAppsOf } from "../../../platform/apps/model/resolved";
import { ageText } from "../../base/terminal/amounts";
import {
  annotationOf,
  conditionOf,
  controllerOf,
  createdAt,
  findNamed,
  isActive,
  nameOf,
  nodeNameOf,
  qualifiedName,
} from "../../stack/cluster/objects";
import type { ClusterReader } from "../pods/podReport";
import type { StatusContext } from "./context";
import { isOnLostNode } from "./placementCause";
import { readersOf, reloadedSources, type Source } from "./reloadedSources";
import { type Note, type Problem, type Report, worstOf } from "./report";
import type { Snapshot } from "./snapshot";
import { hasTemplate, type TemplatedWorkload, type Workload, workloadsOf } from "./workloads";

/*
 * Reloader never learns of a change that happens while it is down. So the status compares the start of each container
 * with the times that the API server records in `managedFields`. It asks for no value of a Secret.
 */

const lists = {
  Secret: { path: "/api/v1/secrets", query: { fieldSelector: "type!=helm.sh/release.v1" } },
  ConfigMap: { path: "/api/v1/configmaps" },
} as const;
const metadataOnly = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

/** The time that Reloader gets to start a rollout, and the tolerated difference of a node's clock. */
export const graceSeconds = 5;

/** A write to a Secret or a ConfigMap after the start of a container. */
interface Change {
  readonly ageSeconds: number;
  /** Otherwise it may have changed only labels or annotations. */
  readonly isOfData: boolean;
}

/** The entries of `managedFields` that own one of these fields. */
const writersOf = (
  object: KubernetesObject,
  ...fields: readonly (readonly string[])[]
): readonly ManagedFieldsEntry[] =>
  (object.metadata?.managedFields ?? []).filter((writer) =>
    fields.some((field) => valueAt(writer.fieldsV1, ...field) !== undefined),
  );

/** Pulumi changes data only by a new object. */
const isPulumi = (manager: string): boolean =>
  manager === fieldManager || manager.startsWith("pulumi-kubernetes");

const dataWritersOf = (object: KubernetesObject): readonly ManagedFieldsEntry[] =>
  writersOf(object, ["f:data"], ["f:stringData"], ["f:binaryData"]).filter(
    (writer) => !isPulumi(writer.manager ?? ""),
  );

const metadataWritersOf = (object: KubernetesObject): readonly ManagedFieldsEntry[] =>
  writersOf(object, ["f:metadata", "f:labels"], ["f:metadata", "f:annotations"]);

/** How long ago the containers of a pod read an object. */
function secondsSinceRead(cluster: Snapshot, pod: Pod, source: Source): number {
  const ages = readersOf(pod, source).map(({ state }) => {
    const start = (state?.running ?? state?.terminated)?.startedAt;
    return start ? cluster.secondsSince(start, nodeNameOf(pod)) - graceSeconds : 0;
  });
  return Math.min(Math.max(0, ...ages), cluster.secondsSince(createdAt(pod)));
}

/** @param externalSecret its labels and annotations are copied to its Secret, also by a forced synchronization */
function changesOf(
  cluster: Snapshot,
  object: KubernetesObject,
  externalSecret: KubernetesObject | undefined,
  withinSeconds: number,
): readonly Change[] {
  const ageOf = (writer: ManagedFieldsEntry): number => cluster.secondsSince(writer.time);
  const mayBeMetadata = (writer: ManagedFieldsEntry): boolean =>
    externalSecret !== undefined && writer.manager?.startsWith("externalsecrets.")
      ? metadataWritersOf(externalSecret).some((edit) => ageOf(edit) < withinSeconds + graceSeconds)
      : metadataWritersOf(object).includes(writer);
  return [
    { ageSeconds: cluster.secondsSince(createdAt(object)), isOfData: true },
    ...dataWritersOf(object).map((writer) => ({
      ageSeconds: ageOf(writer),
      isOfData: !mayBeMetadata(writer),
    })),
  ].filter(({ ageSeconds }) => ageSeconds > graceSeconds && ageSeconds < withinSeconds);
}

/** How long Reloader has run without a gap. Its rolling update leaves none. */
function reloaderSeconds(cluster: Snapshot): number {
  const { namespace, release } = charts.reloader;
  const available = conditionOf(
    findNamed(cluster.in(namespace, "deployments"), release),
    "Available",
  );
  if (available?.status !== "True") return 0;
  return cluster.secondsSince(available.lastTransitionTime);
}

/** Its pods, unless a rollout or a failure is replacing them. */
function settledPods(cluster: Snapshot, { pods }: Workload): readonly Pod[] {
  const reachable = pods.filter((pod) => !isOnLostNode(cluster, pod));
  return reachable.every((pod) => isReady(pod) && isActive(pod)) ? reachable : [];
}

function restartStep({ settings }: StatusContext, workload: Workload): string {
  const { kind, name, namespace, object, pods } = workload;
  const hasUpdateStrategy = kind === "StatefulSet" || kind === "DaemonSet";
  if (hasUpdateStrategy && object.spec?.updateStrategy?.type === "OnDelete") {
    // One at a time, because they can form a quorum. The next status names the next pod.
    const [oldest] = pods.toSorted((a, b) => createdAt(a).localeCompare(createdAt(b))).map(nameOf);
    return `kubectl -n ${namespace} delete pod ${oldest ?? ""}`;
  }
  const app = resolvedAppsOf(settings).find((entry) => entry.app.name === namespace)?.app;
  const isOfKnative = controllerOf(object)?.kind === "Revision";
  if (app && (isExternal(app) || isOfKnative || name === namespace))
    return `hybrid app restart ${namespace}`;
  if (isOfKnative) return `kubectl -n ${namespace} delete pod ${pods.map(nameOf).join(" ")}`;
  return `kubectl -n ${namespace} rollout restart ${kind.toLowerCase()} ${name}`;
}

/** The Secrets, ConfigMaps and ExternalSecrets by `<kind> <namespace>/<name>`. */
type Objects = ReadonlyMap<string, KubernetesObject>;

/** The object whose change the pods of a workload lack: a certain one first. */
function missedChange({ cluster }: StatusContext, workload: TemplatedWorkload, objects: Objects) {
  const find = (kind: string, name: string) => objects.get(`${kind} ${workload.namespace}/${name}`);
  const sources = reloadedSources(workload.object);
  if (sources.length === 0) return undefined;
  const pods = settledPods(cluster, workload);
  const changes = sources.flatMap((source) => {
    const object = find(source.kind, source.name);
    if (object === undefined || annotationOf(object, "reloader.stakater.com/ignore") === "true")
      return [];
    const ages = pods.map((pod) => secondsSinceRead(cluster, pod, source));
    const owner = controllerOf(object);
    const externalSecret = find(owner?.kind ?? "", owner?.name ?? "");
    return changesOf(cluster, object, externalSecret, Math.max(0, ...ages)).map((change) => ({
      ...change,
      title: `${source.kind} ${source.name}`,
    }));
  });
  return (
    changes.find(({ isOfData }) => isOfData) ??
    changes.find(({ ageSeconds }) => ageSeconds > reloaderSeconds(cluster))
  );
}

/** Adds the problem to the row of its application, or else lists the workload. */
function withProblem(report: Report, workload: Workload, problem: Problem): Report {
  const { kind, name, namespace } = workload;
  const row = report.applications.find((application) => application.name === namespace);
  if (row === undefined) {
    const object = { name: `${kind} ${namespace}/${name}`, state: problem.state };
    const listed = { ...object, source: "cluster", problems: [problem] } as const;
    return { ...report, objects: [...report.objects, listed] };
  }
  const state = worstOf([row.state, problem.state]);
  const judged = { ...row, state, problems: [...row.problems, problem] };
  return {
    ...report,
    applications: report.applications.map((application) =>
      application === row ? judged : application,
    ),
  };
}

const withNote = (report: Report, note: Note): Report => ({
  ...report,
  notes: [...report.notes, note],
});

function withWorkload(
  context: StatusContext,
  report: Report,
  workload: TemplatedWorkload,
  objects: Objects,
): Report {
  const change = missedChange(context, workload, objects);
  if (change === undefined) return report;
  const { name, namespace } = workload;
  const [age, next] = [ageText(change.ageSeconds), restartStep(context, workload)];
  if (change.isOfData) {
    const cause = `the ${change.title} changed ${age}, and the pods of ${name} still have its former values`;
    return withProblem(report, workload, { kind: "secret", state: "degraded", cause, next });
  }
  if (context.cluster.isOfTenant(namespace)) return report;
  const text = `the ${change.title} was written ${age}, when Reloader may have been down. If its values changed, the pods of ${name} lack them`;
  return withNote(report, { name: namespace, kind: "secret", text, next });
}

function withUnread(report: Report, error: unknown): Report {
  if (!(error instanceof ApiError)) throw error;
  if (error.status !== 403)
    return { ...report, unread: [...report.unread, `changed secrets: ${error.message}`] };
  return withNote(report, {
    name: "changed secrets",
    kind: "role",
    text: "not checked, because your role may not list all Secrets and ConfigMaps",
    next: "run 'hybrid status' as the administrator",
  });
}

/** Adds the workloads that rely on Reloader, and whose pods are older than a change of their Secrets or ConfigMaps. */
export async function withOutdatedPods(
  api: Pick<ClusterReader, "ask">,
  context: StatusContext,
  report: Report,
  externalSecrets: readonly KubernetesObject[],
): Promise<Report> {
  const workloads = [...workloadsOf(context.cluster).values()].flat().filter(hasTemplate);
  const sources = workloads.flatMap(({ object }) => reloadedSources(object));
  const named = (kind: string, all: readonly KubernetesObject[]) =>
    all.map((object) => [`${kind} ${qualifiedName(object)}`, object] as const);
  const read = async (kind: Source["kind"]) => {
    const list = await api.ask({ method: "GET", ...lists[kind], accept: metadataOnly });
    return named(kind, objectsAt(list, "items"));
  };
  try {
    const listed = await Promise.all([...new Set(sources.map(({ kind }) => kind))].map(read));
    const objects = new Map([...listed.flat(), ...named("ExternalSecret", externalSecrets)]);
    return workloads.reduce(
      (all, workload) => withWorkload(context, all, workload, objects),
      report,
    );
  } catch (error) {
    return withUnread(report, error);
  }
}
