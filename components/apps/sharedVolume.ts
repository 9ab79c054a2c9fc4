import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { App } from "../../config/apps/app";
import {
  distinctExports,
  type Exports,
  inheritedBackupsOf,
  sharedDirectoriesOf,
} from "../../config/apps/shares";
import { backupMark } from "../../config/backups/claims";
import { type SharedStorage, sharedStorageClass } from "../../config/sharedStorageSchema";
import { sharedClaimName, sharedVolumeSpec } from "../../config/sharedVolume";

export { sharedClaimName, sharedStorageClass };

/** Creates a claim of the whole NFS export in a namespace. Its deletion deletes no files. */
export function sharedClaim(
  name: string,
  namespace: string,
  storage: SharedStorage,
  opts: pulumi.CustomResourceOptions,
  isBackedUp = false,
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
    {
      metadata: { ...claim, ...(isBackedUp && { annotations: { [backupMark]: "true" } }) },
      spec: { ...kind, volumeName, resources: { requests: size } },
    },
    { ...opts, dependsOn: [volume] },
  );
}

/** Shared directories by path in the container, and their exports. */
export interface SharedDirectories extends Exports {
  readonly shared?: Readonly<Record<string, string>> | undefined;
}

/** The kubelet creates a directory that is missing. */
export const sharedMounts = (app: SharedDirectories) =>
  sharedDirectoriesOf(app, app).flatMap(({ mountPath, storage, directory }) =>
    storage === undefined
      ? []
      : {
          name: sharedClaimName(storage),
          mountPath,
          ...(directory !== "." && { subPath: directory }),
          ...(storage.readOnly && { readOnly: true }),
        },
  );

/** The pod's volume for each export of these mounts. */
export const sharedVolumes = (app: SharedDirectories) =>
  [...new Set(sharedMounts(app).map(({ name }) => name))].map((name) => ({
    name,
    persistentVolumeClaim: { claimName: name },
  }));

/**
 * Creates the claims of the exports that an application mounts, and of its directories with a backup.
 *
 * @param hasBackups whether the stack has the job that backs up claims
 */
export function appShareClaims(
  name: string,
  app: App,
  hasBackups: boolean,
  opts: pulumi.CustomResourceOptions,
): readonly pulumi.Resource[] {
  const saved = new Set<SharedStorage>(hasBackups ? inheritedBackupsOf(app, app) : []);
  const mounted = sharedDirectoriesOf(app, app).flatMap(({ storage }) => storage ?? []);
  return distinctExports([...mounted, ...saved]).map((storage) =>
    sharedClaim(name, app.name, storage, opts, saved.has(storage)),
  );
}
