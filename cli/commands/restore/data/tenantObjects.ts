import { ApiError } from "../../../../components/shared/kubernetes/connection";
import { tenantObjectsRole } from "../../../../platform/backups/model/objects";
import { type Json, objectAt, objectsAt } from "../../../../base/json";
import type {
  ClusterRole,
  PersistentVolume,
  ResourceQuota,
} from "../../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../../base/kubernetes/kinds/live";
import { highestWeight } from "../../../../config/names/routeWeight";
import { managedLabel, reservedPrefix } from "../../../../platform/features/tenants/requests";
import { clusterOf, type DataContext } from "../../../backups/loss/loss";
import {
  apply,
  createIfMissing,
  type Manifest,
  manifestOf,
  patch,
} from "../../../backups/loss/manifest";
import { fitted } from "../../../backups/recovery/offeredDisks";
import { createInRoom } from "../../../backups/recovery/room";
import { printable } from "../../../base/terminal/printable";
import {
  controllerOf,
  isDeleted,
  nameOf,
  namespaceOf,
  qualifiedName,
} from "../../../stack/cluster/objects";
import { waitUntil } from "../../../stack/cluster/waits";
import { type SavedObjects, savedObjects } from "../../../backups/recovery/storage";

/** The others return with their owner, or with the program. */
const isTenantsOwn = (object: KubernetesObject): boolean =>
  (controllerOf(object) === undefined || object.kind === "PersistentVolumeClaim") &&
  clusterOf(object) === "" &&
  !isDeleted(object) &&
  !nameOf(object).startsWith(reservedPrefix) &&
  !(managedLabel in (object.metadata?.labels ?? {})) &&
  nameOf(object) !== "kube-root-ca.crt";

/** A replacer for JSON. Admission refuses a weight of 0 or above the highest, which a stored route can have. The API server gives each backend a weight. */
function validWeights(key: string, value: Json): Json {
  if (key !== "backendRefs") return value;
  const backends: readonly { readonly weight?: number }[] = objectsAt(value);
  const used = backends.filter(({ weight }) => weight !== 0);
  const most = Math.max(highestWeight, ...used.map(({ weight }) => Number(weight)));
  return used.map((backend) => ({
    ...backend,
    weight: Math.ceil((Number(backend.weight) * highestWeight) / most),
  }));
}

/** An administrator applies the backup, and age does not sign it. */
export function isOfTenantsKind({ path }: Pick<Manifest, "path">, role: ClusterRole): boolean {
  const [, group = "", resource] =
    /^\/(?:api|apis\/([\w.-]+))\/v\w+\/namespaces\/[\w-]+\/(\w+)\/\w[^/]*$/.exec(path) ?? [];
  if (resource === undefined) return false;
  return (role.rules ?? []).some(
    ({ apiGroups, resources }) => apiGroups?.includes(group) && resources?.includes(resource),
  );
}

const isUncounted = ({ message }: ApiError): boolean =>
  message.includes("status unknown for quota");

/** A quota counts a new kind only after five minutes, or after a change of its limits. */
export async function recountQuotas(context: DataContext, namespace: string): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/resourcequotas`;
  const quotas: readonly ResourceQuota[] = await context.cluster.findAll(path);
  for (const quota of quotas) {
    const countsObjects = Object.keys(quota.spec?.hard ?? {}).some((key) =>
      key.startsWith("count/"),
    );
    if (!countsObjects) continue;
    for (const limit of ["0", null])
      await patch(context, `${path}/${nameOf(quota)}`, {
        spec: { hard: { "count/podtemplates": limit } },
      });
  }
}

/** A new cluster needs time for the kinds of self-service, and for counting them in a quota. */
const isEarly = (error: ApiError): boolean =>
  [404, 409].includes(error.status) || error.status >= 500 || isUncounted(error);

function creatorOf({ kind }: KubernetesObject): typeof createInRoom {
  if (kind === "PersistentVolumeClaim") return createInRoom;
  // Kubernetes has created the ServiceAccount `default`, without the tenant's pull secrets.
  return kind === "ServiceAccount" ? apply : createIfMissing;
}

const downloads = new WeakMap<DataContext, ReadonlyMap<string, SavedObjects>>();

/** One backup has the objects of all tenants, so a run downloads it once. */
async function objectsOfAll(context: DataContext, file: string): Promise<SavedObjects> {
  const objects = downloads.get(context)?.get(file) ?? (await savedObjects(context, file));
  downloads.set(context, new Map([[file, objects]]));
  return objects;
}

/**
 * Creates the objects of a tenant again: its routes, or all others.
 *
 * @param volumes the surviving disks
 * @returns a line for each that is changed, or that the cluster refuses
 */
export async function restoreObjects(
  context: DataContext,
  file: string,
  namespace: string,
  areRoutes: boolean,
  volumes: readonly PersistentVolume[] = [],
): Promise<readonly string[]> {
  const manifests = [...(await objectsOfAll(context, file))]
    .filter(
      ([path]) =>
        path.includes(`/namespaces/${namespace}/`) && path.endsWith("/httproutes") === areRoutes,
    )
    .flatMap(([path, objects]) =>
      objects
        .filter((object) => namespaceOf(object) === namespace && isTenantsOwn(object))
        .map((object) => fitted(manifestOf(object, path.replace(/.*\//, "")), volumes)),
    );
  const rolePath = `/apis/rbac.authorization.k8s.io/v1/clusterroles/${tenantObjectsRole}`;
  const role: ClusterRole = objectAt(await context.cluster.ask({ method: "GET", path: rolePath }));
  const notes: string[] = [];
  for (const saved of manifests) {
    const manifest = areRoutes
      ? (JSON.parse(JSON.stringify(saved, validWeights)) as Manifest)
      : saved;
    const object: KubernetesObject = manifest.object;
    const title = `${object.kind ?? ""} ${qualifiedName(object)}`;
    if (!isOfTenantsKind(manifest, role)) {
      notes.push(`${printable(title)} is not restored: a tenant cannot create this kind`);
      continue;
    }
    const isDecided = async (): Promise<boolean> => {
      try {
        await creatorOf(object)(context, manifest);
        if (areRoutes && JSON.stringify(manifest) !== JSON.stringify(saved))
          notes.push(`${title} now has weights up to ${highestWeight}, and no backend of weight 0`);
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        if (isUncounted(error)) await recountQuotas(context, namespace);
        if (isEarly(error)) return false;
        notes.push(`${title} is not restored: ${printable(error.message)}`);
      }
      return true;
    };
    await waitUntil(context, isDecided, `the cluster to accept ${title}`, "hybrid status");
  }
  return notes;
}
