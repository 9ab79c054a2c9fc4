import { ignoreNotFound } from "../../../components/shared/kubernetes/connection";
import { type Json, type JsonObject, mergeJson, objectAt } from "../../../base/json";
import type { Service } from "../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { allowanceLabel } from "../../../config/model/storage/allowanceQuota";
import { nameOf, namespaceOf, uidOf } from "../../stack/cluster/objects";
import type { StackContext } from "../../stack/context";

/** What creates an object again. */
export interface Manifest {
  readonly path: string;
  /** Of the former object. */
  readonly uid: string;
  /** Its former field manager can then change it without a conflict. */
  readonly manager: string;
  readonly object: JsonObject;
}

export const restoreManager = "hybrid-restore";

/** Labels and annotations that controllers have written about the former object. */
const ofControllers =
  /^((pv|volume|volume\.beta|deployment)\.kubernetes\.io|([^/]+\.)?crossplane\.io)\/|^kubernetes\.io\/metadata\.name$/;

/** A killed restore leaves `allowanceLabel` on a namespace. */
const isAssigned = (key: string): boolean => ofControllers.test(key) || key === allowanceLabel;

/** An object of any kind, with all its fields. */
type WholeObject = KubernetesObject & { readonly spec?: Json; readonly status?: Json };

/** What the cluster has assigned. */
function assigned({ kind, spec }: WholeObject): JsonObject {
  // A claim that was a clone must not become one again.
  if (kind === "PersistentVolumeClaim")
    return { volumeName: null, dataSource: null, dataSourceRef: null };
  if (kind !== "Service") return { crossplane: null };
  const { clusterIP }: NonNullable<Service["spec"]> = objectAt(spec);
  return clusterIP === "None" ? {} : { clusterIP: null, clusterIPs: null };
}

/** @param resource the plural of its kind */
export function manifestOf(former: WholeObject, resource: string): Manifest {
  const { metadata, status: _status, spec, ...content } = former;
  const [name, namespace, apiVersion] = [
    nameOf(former),
    namespaceOf(former),
    former.apiVersion ?? "",
  ];
  const own = (field: "labels" | "annotations"): JsonObject =>
    Object.fromEntries(Object.entries(metadata?.[field] ?? {}).filter(([key]) => !isAssigned(key)));
  const managers = (metadata?.managedFields ?? [])
    .filter((entry) => entry.subresource === undefined)
    .map((entry) => entry.manager ?? "");
  const within = namespace === "" ? [] : ["namespaces", namespace];
  return {
    path: `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}/${[...within, resource, name].map(encodeURIComponent).join("/")}`,
    uid: uidOf(former),
    manager: managers.find((manager) => !/^kube-|crossplane/.test(manager)) ?? restoreManager,
    object: {
      ...content,
      metadata: {
        name,
        ...(namespace && { namespace }),
        labels: own("labels"),
        annotations: own("annotations"),
      },
      ...(spec !== undefined && { spec: mergeJson(spec, assigned(former)) }),
    },
  };
}

type InCluster = Pick<StackContext, "cluster">;

export async function apply(
  { cluster }: InCluster,
  { path, manager, object }: Omit<Manifest, "uid">,
): Promise<void> {
  const query = { fieldManager: manager, force: "true" };
  await cluster.ask({
    method: "PATCH",
    path,
    query,
    body: object,
    contentType: "application/apply-patch+yaml",
  });
}

export async function createIfMissing(context: InCluster, manifest: Manifest): Promise<void> {
  if ((await context.cluster.find(manifest.path)) === undefined) await apply(context, manifest);
}

/** Changes fields of an object, if it exists. */
export async function patch({ cluster }: InCluster, path: string, body: JsonObject): Promise<void> {
  await cluster.patch(path, body, { fieldManager: restoreManager }).catch(ignoreNotFound);
}
