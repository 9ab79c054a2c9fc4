import { ignoreNotFound } from "../../../components/shared/kubernetes/connection";
import type { PersistentVolume } from "../../../base/kubernetes/kinds/builtIn";
import type { ClusterWork } from "../../stack/cluster/application";
import { annotationOf, nameOf, storageClassOf } from "../../stack/cluster/objects";
import { removeAndWait, waitUntilGone } from "../../stack/cluster/waits";
import { provisionerAnnotation, twinOf } from "../../stack/vendors/diskIdentity";
import type { Leftover, LeftoverSearch } from "./leftover";

const volumesPath = "/api/v1/persistentvolumes";

/** Why the deletion of a claim can last. */
export const claimInUse = "a pod still uses it, perhaps on a node that is down";

/** No driver deletes a volume that was created by hand, such as an NFS export. */
const isProvisioned = (volume: PersistentVolume): boolean =>
  annotationOf(volume, provisionerAnnotation) !== "";

/**
 * Deletes the claim first: an interrupted run must not leave a bound volume that its claim takes with it.
 *
 * @param twin another PersistentVolume, which keeps the disk
 */
function leftoverOf(
  context: ClusterWork,
  volume: PersistentVolume,
  twin?: PersistentVolume,
): Leftover {
  const path = `${volumesPath}/${nameOf(volume)}`;
  const { namespace = "", name: claim = "" } = volume.spec?.claimRef ?? {};
  const claimPath = `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${claim}`;
  const size = (volume.spec?.capacity?.["storage"] ?? "").replace(/(?<=\d)([KMGT]i)$/, " $1B");
  const what = `volume ${claim} (${size}, ${storageClassOf(volume)})`;
  const setPolicy = (persistentVolumeReclaimPolicy: "Retain" | "Delete"): Promise<unknown> =>
    context.cluster.patch(path, { spec: { persistentVolumeReclaimPolicy } }).catch(ignoreNotFound);
  if (twin !== undefined) {
    return {
      what: `${what}, without its disk, which the volume ${nameOf(twin)} also uses`,
      delete: async () => {
        // Otherwise the driver could delete the disk with the claim.
        await setPolicy("Retain");
        await removeAndWait(context, claimPath, claimInUse);
        await removeAndWait(context, path, claimInUse);
      },
    };
  }
  return {
    what,
    delete: async () => {
      await removeAndWait(context, claimPath, claimInUse);
      await setPolicy("Delete");
      await waitUntilGone(
        context,
        path,
        "its storage driver must reach Hetzner, Proxmox or the machine",
      );
    },
  };
}

/** The disks of some claims of a namespace, also of claims that no longer exist. */
export async function volumesOf(
  context: ClusterWork,
  namespace: string,
  isOwn: (claim: string) => boolean = () => true,
): Promise<readonly Leftover[]> {
  const all: readonly PersistentVolume[] = await context.cluster.findAll(volumesPath);
  const own = all
    .filter(isProvisioned)
    .filter((volume) => (volume.spec?.claimRef?.namespace ?? "") === namespace)
    .filter((volume) => isOwn(volume.spec?.claimRef?.name ?? ""));
  const others = all.filter((volume) => !own.includes(volume));
  return own.map((volume) => leftoverOf(context, volume, twinOf(volume, others)));
}

export const leftoverVolumes: LeftoverSearch = {
  kind: "volumes",
  find: async (context) => {
    const path = `/api/v1/namespaces/${context.name}`;
    const namespace: Leftover = {
      what: `namespace ${context.name}, with all objects in it`,
      delete: () =>
        removeAndWait(context, path, "it waits for its pods, and for every API of the cluster"),
    };
    const exists = (await context.cluster.find(path)) !== undefined;
    return [...(exists ? [namespace] : []), ...(await volumesOf(context, context.name))];
  },
};
