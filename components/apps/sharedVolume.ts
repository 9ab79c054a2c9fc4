import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { type SharedStorage, sharedStorageClass } from "../../config/sharedStorageSchema";
import { sharedClaimName, sharedVolumeSpec } from "../../config/sharedVolume";

export { sharedClaimName, sharedStorageClass };

/** Creates a claim of the whole NFS export in a namespace. Its deletion deletes no files. */
export function sharedClaim(
  name: string,
  namespace: string,
  storage: SharedStorage,
  opts: pulumi.CustomResourceOptions,
): k8s.core.v1.PersistentVolumeClaim {
  const claim = { name: sharedClaimName(storage), namespace };
  const volumeName = `${namespace}-${claim.name}`;
  const kind = { accessModes: ["ReadWriteMany"], storageClassName: sharedStorageClass };
  // Kubernetes requires a size. Only the NFS server can limit it.
  const size = { storage: "1Gi" };
  const volume = new k8s.core.v1.PersistentVolume(
    `${name}-${claim.name}`,
    {
      metadata: { name: volumeName },
      spec: { ...kind, capacity: size, claimRef: claim, ...sharedVolumeSpec(storage) },
    },
    opts,
  );
  return new k8s.core.v1.PersistentVolumeClaim(
    `${name}-${claim.name}`,
    { metadata: claim, spec: { ...kind, volumeName, resources: { requests: size } } },
    { ...opts, dependsOn: [volume] },
  );
}

/** Shared directories by path in the container, and their export. */
export interface SharedDirectories {
  readonly shared?: Readonly<Record<string, string>> | undefined;
  readonly sharedStorage?: SharedStorage | undefined;
}

/** The kubelet creates a directory that is missing. */
export const sharedMounts = ({ shared = {}, sharedStorage }: SharedDirectories) =>
  sharedStorage === undefined
    ? []
    : Object.entries(shared).map(([mountPath, subPath]) => ({
        name: sharedClaimName(sharedStorage),
        mountPath,
        ...(subPath !== "." && { subPath }),
      }));

/** The pod's volume for all of these mounts. */
export const sharedVolumes = (app: SharedDirectories) =>
  sharedMounts(app)
    .slice(0, 1)
    .map(({ name }) => ({ name, persistentVolumeClaim: { claimName: name } }));
