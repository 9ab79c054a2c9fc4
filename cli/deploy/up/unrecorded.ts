import {
  type Connection,
  ignoreNotFound,
  UnreachableError,
} from "../../../components/shared/kubernetes/connection";
import { type Json, type JsonObject, numberAt, objectsAt, textAt } from "../../../base/json";
import type { Secret } from "../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { messageOf } from "../../../base/messageOf";
import type { ExportedState, StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { mayConnectTo } from "../../../config/run/simulatedRun";
import { once } from "../../base/once";
import { createdAt, labelOf, nameOf, namespaceOf, uidOf } from "../../stack/cluster/objects";
import { isRepeated } from "../../stack/state/stateEdits";
import type { Plan } from "../guard/plan";
import type { UpContext } from "./context";
import { servedResource } from "./servedResource";

/*
 * The Kubernetes plugin records nothing of an update that is cancelled during its wait, and a killed engine records
 * nothing at all. The cluster does: an object has the time of the last apply of each field manager, and Helm
 * numbers its revisions. The state has both from the last update that it knows.
 */

type Cluster = Pick<Connection, "ask">;

/** What the cluster has, and the state lacks. */
export interface Unrecorded {
  /** Objects and releases with another last update than in the state. */
  readonly changed: readonly StateResource[];
  /** Workloads that are gone, as after a deletion that was cancelled while their pods ended. */
  readonly deleted: readonly StateResource[];
  /** Helm's Secrets of revisions that the Kubernetes plugin has not ended. */
  readonly pendingRevisions: readonly Secret[];
}

const nothing: Unrecorded = { changed: [], deleted: [], pendingRevisions: [] };

/** The resources in the stack's own cluster. The owner's code can have others. */
export const resourcesIn = (state: ExportedState, cluster: string): readonly StateResource[] =>
  state.deployment.resources.filter(({ provider = "" }) =>
    provider.includes(`$pulumi:providers:kubernetes::${cluster}::`),
  );

/** The object as the cluster has returned it, or the outputs of a release. The state can have encrypted values. */
const outputsOf = ({ outputs = {} }: StateResource): JsonObject => outputs as JsonObject;

/** Such as `Deployment wiki/wiki`. */
export const describeResource = ({ type, id = "" }: StateResource): string =>
  `${type.replace(/.*:/, "")} ${id}`;

/** Lists the metadata of all objects of a kind, such as `apps/v1 Deployment`, with one request. */
function metadataLists(cluster: Cluster): (kind: string) => Promise<readonly KubernetesObject[]> {
  const get = (path: string, accept?: string) =>
    cluster.ask({ method: "GET", path, accept }).catch(ignoreNotFound);
  const discover = once((path: string) => get(path));
  return once(async (key: string) => {
    const [apiVersion = "", kind] = key.split(" ");
    const base = `/${apiVersion.includes("/") ? "apis" : "api"}/${apiVersion}`;
    const served = servedResource(await discover(base), kind);
    if (served === undefined) return [];
    const metadataOnly = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";
    return objectsAt(await get(`${base}/${served.name ?? ""}`, metadataOnly), "items");
  });
}

/** The time of the last apply of a resource's field manager. Empty if the object has none. */
function appliedAt(object: KubernetesObject, resource: StateResource): string {
  const manager = textAt(outputsOf(resource), "__fieldManager");
  const entry = object.metadata?.managedFields?.find(
    (fields) => fields.manager === manager && fields.operation === "Apply" && !fields.subresource,
  );
  return entry?.time ?? "";
}

const lastApply = (object: KubernetesObject, resource: StateResource): string =>
  `${uidOf(object)} ${appliedAt(object, resource)}`;

/** @param release the inputs or the outputs of its resource */
const isRevisionOf = (secret: Secret, release: Json): boolean =>
  namespaceOf(secret) === textAt(release, "namespace") &&
  labelOf(secret, "name") === textAt(release, "name");

/** The stack's lock shows that no run of the plugin is active. `helm` and Flux's `helm-controller` may still be. */
function isKilledRevision(secret: Secret): boolean {
  const writers = secret.metadata?.managedFields ?? [];
  const isOfHelm = writers.some(({ manager = "" }) => /^helm/i.test(manager));
  return labelOf(secret, "status").startsWith("pending-") && !isOfHelm;
}

/** Compares the resources of a state with their cluster. A change by another field manager does not count. */
export async function compareWithCluster(
  cluster: Cluster,
  resources: readonly StateResource[],
): Promise<Unrecorded> {
  const list = metadataLists(cluster);
  const secrets = (await list("v1 Secret")) as readonly Secret[];
  const revisions = secrets.filter((secret) => labelOf(secret, "owner") === "helm");
  // Two resources can manage one object.
  const known = new Set(resources.map((resource) => lastApply(outputsOf(resource), resource)));
  const judgeRelease = (release: StateResource): "changed" | "same" => {
    const recorded = outputsOf(release);
    const numbers = revisions
      .filter((secret) => isRevisionOf(secret, recorded))
      .map((secret) => Number(labelOf(secret, "version")));
    const revision = numberAt(recorded, "status", "revision");
    const isOther = revision > 0 && Math.max(...numbers) !== revision;
    return numbers.length > 0 && (isOther || isRepeated(release)) ? "changed" : "same";
  };
  const judge = async (resource: StateResource): Promise<"changed" | "deleted" | "same"> => {
    if (resource.type === resourceType.release) return judgeRelease(resource);
    const recorded: KubernetesObject = outputsOf(resource);
    if (appliedAt(recorded, resource) === "") return "same";
    const live = (await list(`${recorded.apiVersion ?? ""} ${recorded.kind ?? ""}`)).find(
      (object) =>
        nameOf(object) === nameOf(recorded) && namespaceOf(object) === namespaceOf(recorded),
    );
    // Any other object could return without its data, or run a second time.
    if (live === undefined && /:(Deployment|StatefulSet|DaemonSet)$/.test(resource.type))
      return "deleted";
    if (isRepeated(resource)) return "changed";
    if (live === undefined) return "same";
    const time = appliedAt(live, resource);
    // A restore creates claims and databases again.
    const isNew = uidOf(live) !== uidOf(recorded) && time <= createdAt(live);
    return time === "" || isNew || known.has(lastApply(live, resource)) ? "same" : "changed";
  };
  const results = await Promise.all(resources.map(judge));
  return {
    changed: resources.filter((_, index) => results[index] === "changed"),
    deleted: resources.filter((_, index) => results[index] === "deleted"),
    pendingRevisions: revisions.filter(isKilledRevision),
  };
}

/** It never stops a run, which may be the one that repairs the access to the cluster. */
export async function findUnrecorded(
  context: UpContext,
  state: ExportedState,
): Promise<Unrecorded> {
  const resources = resourcesIn(state, context.settings.cluster.name);
  if (resources.length === 0) return nothing;
  try {
    const { cluster, controlPlanes } = await context.administrator();
    if (!controlPlanes.every(({ address }) => mayConnectTo(`https://${address}`))) return nothing;
    return await compareWithCluster(cluster.impatient, resources);
  } catch (error) {
    // The checks report a cluster that does not respond.
    if (!(error instanceof UnreachableError) && !context.interruption.aborted)
      context.progress.say(
        `warning: cannot look for cancelled updates: ${messageOf(error)}. Fix: if a deployment was cancelled, repeat this command`,
      );
    return nothing;
  }
}

/** Another Pulumi project can be upgrading a release that the plan does not change. */
function blockingRevisions(
  pendingRevisions: readonly Secret[],
  { resources }: Pick<Plan, "resources">,
): readonly Secret[] {
  const releases = resources
    .filter(({ type, action }) => type === resourceType.release && action !== "same")
    .map(({ after }) => (after?.inputs ?? {}) as Json);
  return pendingRevisions.filter((secret) =>
    releases.some((release) => isRevisionOf(secret, release)),
  );
}

/** For the question before a deployment. */
export const revisionNotes = (...of: Parameters<typeof blockingRevisions>): readonly string[] =>
  blockingRevisions(...of).map(
    (secret) =>
      `note: Release ${namespaceOf(secret)}/${labelOf(secret, "name")}: revision ${labelOf(secret, "version")} is ${labelOf(secret, "status")} after a killed deployment, and this one deletes its record`,
  );

/** Helm refuses to install or upgrade a release while it has the record of a killed attempt. */
export async function deletePendingRevisions(
  cluster: Cluster,
  pendingRevisions: readonly Secret[],
  plan: Pick<Plan, "resources">,
): Promise<void> {
  for (const secret of blockingRevisions(pendingRevisions, plan)) {
    const query = {
      fieldSelector: `metadata.name=${nameOf(secret)}`,
      labelSelector: `status=${labelOf(secret, "status")}`,
    };
    const path = `/api/v1/namespaces/${namespaceOf(secret)}/secrets`;
    await cluster.ask({ method: "DELETE", path, query });
  }
}
