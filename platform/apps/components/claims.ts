import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { backupMark } from "../../backups/model/claimBackups";
import type { App } from "../model/apps";
import {
  hcloudStorageClass,
  proxmoxStorageClass,
} from "../../../config/model/storage/volumeClasses";
import { homeClassOfVolume } from "../model/volumeClasses";
import { volumeName } from "../model/names";

/** On a claim whose class follows from `datastores`, and not from a transformation. */
export const datastoreAnnotation = "hybrid.cluster/datastore";

/** The existing machine that has the volume of a claim. */
export const machineAnnotation = "hybrid.cluster/machine";

/** The name in `moreVolumeDatastores` of a class; undefined for any other class. */
export const datastoreOf = (storageClass: string): string | undefined =>
  storageClass.startsWith(`${proxmoxStorageClass}-`)
    ? storageClass.slice(proxmoxStorageClass.length + 1)
    : undefined;

/**
 * Creates the claims of `volumes`, which stay when the application is removed.
 *
 * @param isMarked for the job that backs up all other claims
 */
export const volumeClaims = (
  name: string,
  app: App,
  opts: pulumi.CustomResourceOptions,
  isMarked = false,
): readonly pulumi.Resource[] =>
  Object.entries(app.volumes).map(([path, sizeGiB]) => {
    const datastore = app.datastores?.[path];
    const { volumesOn } = app;
    const atHome = homeClassOfVolume(app, path);
    return new k8s.core.v1.PersistentVolumeClaim(
      `${name}-${volumeName(path)}`,
      {
        metadata: {
          name: volumeName(path),
          namespace: app.name,
          annotations: {
            // The first pod binds it.
            "pulumi.com/skipAwait": "true",
            ...(datastore !== undefined && { [datastoreAnnotation]: datastore }),
            ...(volumesOn !== undefined && { [machineAnnotation]: volumesOn }),
            ...(isMarked && { [backupMark]: "application" }),
          },
        },
        spec: {
          accessModes: ["ReadWriteOnce"],
          storageClassName: app.site === "vps" ? hcloudStorageClass : atHome,
          resources: { requests: { storage: `${sizeGiB}Gi` } },
        },
      },
      { ...opts, retainOnDelete: true },
    );
  });
