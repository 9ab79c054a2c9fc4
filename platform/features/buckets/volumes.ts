import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { placementOf } from "../../../config/model/nodes/placement";
import { volumeClassOf } from "../../../config/model/storage/volumeClasses";
import type { CoreSettings, Site } from "../../../config/sections/settings";
import { namespace } from "./requests";
import type { Buckets } from "./schema";

export interface Volume {
  readonly site: Site;
  readonly sizeGiB: number;
  readonly storageClass: string;
}

/** The volume of SeaweedFS, with its defaults. */
export function volumeOf(own: Buckets, core: Pick<CoreSettings, "nodes">): Volume {
  const { site = placementOf(core).bulkSite } = own;
  // On a VPS, the default storage budget covers no more.
  const { sizeGiB = site === "home" ? 100 : 10 } = own;
  return { site, sizeGiB, storageClass: volumeClassOf(core, site) };
}

export const claimOf = (name: string, { storageClass, sizeGiB }: Volume): PlannedObject =>
  kubernetesObject({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    // It is bound when its pod is scheduled.
    metadata: { name, namespace, annotations: { "pulumi.com/skipAwait": "true" } },
    spec: {
      accessModes: ["ReadWriteOnce"],
      storageClassName: storageClass,
      resources: { requests: { storage: `${sizeGiB}Gi` } },
    },
  });

/** Up to this size, the disk of a node holds the copy of a bucket during its backup. */
export const nodeStagingGiB = 20;

/** The claim that holds that copy for a larger volume. It is empty between the backups. */
export const stagingClaimOf = ({ sizeGiB }: Pick<Volume, "sizeGiB">): string | undefined =>
  sizeGiB > nodeStagingGiB ? "backup-staging" : undefined;

export function stagingObjects(volume: Volume): readonly PlannedObject[] {
  const name = stagingClaimOf(volume);
  return name === undefined ? [] : [claimOf(name, volume)];
}
