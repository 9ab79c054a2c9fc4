import { jobs } from "../../../../catalog/containers";
import { images } from "../../../../catalog/images";
import { resourcesOf } from "../../../../catalog/values";
import { scratchGiB } from "../../model/claimBackups";
import { backupDeadlineSeconds } from "../../model/schedule";
import { containerSecurity } from "../../../../base/kubernetes/containerSecurity";
import type { Site } from "../../../../config/sections/settings";
import { clientVariables } from "../client";
import { backupLabel } from "../names";
import { copyProgram, type SeriesKind } from "../series";
import { copyMount, copyVolume, sqliteStep } from "../sqliteCopies";
import { claimBackupScript, claimPath, databaseBackupScript } from "./podScripts";

/* The pods that save and restore one claim or database, in its namespace. The nightly job and the commands share them. */

/** The Secret with the login of the namespace, and the start of the names of the pods. A tenant can change neither. */
export const claimClientName = "hybrid-backup-claims";

export const claimClientLabel = { "hybrid.cluster/claim-backup": "true" } as const;

/** Lets root read the files of all users. The Pod Security Standard `baseline` allows it. */
export const readsAll = "DAC_OVERRIDE";

/** Lets root give the copy of a database the owner of its original. `baseline` allows it too. */
export const setsOwner = "CHOWN";

/** For a pod that needs no files, or does not know their owner. */
export const nobody = 65_534;

export interface Item {
  readonly namespace: string;
  readonly name: string;
  readonly site: Site;
}

const { requests, limits } = resourcesOf(jobs.volumeBackup);

const common = (capabilities: readonly string[] = [], diskGiB = scratchGiB) => ({
  resources: {
    requests: { ...requests, "ephemeral-storage": "16Mi" },
    limits: { ...limits, "ephemeral-storage": `${diskGiB}Gi` },
  },
  securityContext: containerSecurity({ capabilities }),
  terminationMessagePolicy: "FallbackToLogsOnError",
});

const scratch = { name: "tmp", mountPath: "/tmp" };

const variables = ({ namespace, name, site }: Item, series: SeriesKind) => [
  ...clientVariables(namespace, site, claimClientName),
  { name: "HOME", value: "/tmp" },
  { name: "NAME", value: name },
  { name: "SERIES", value: series },
];

const pod = <Spec extends object>(isRoot: boolean, spec: Spec, volumes: readonly object[]) => ({
  metadata: { labels: { ...backupLabel, ...claimClientLabel } },
  spec: {
    restartPolicy: "Never",
    activeDeadlineSeconds: backupDeadlineSeconds,
    // For restic to remove its lock.
    terminationGracePeriodSeconds: 10,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext: {
      runAsNonRoot: !isRoot,
      runAsUser: isRoot ? 0 : nobody,
      runAsGroup: isRoot ? 0 : nobody,
      seccompProfile: { type: "RuntimeDefault" },
    },
    ...spec,
    volumes: [{ name: scratch.name, emptyDir: {} }, ...volumes],
  },
});

export interface ClaimAccess {
  readonly isRoot: boolean;
  /** Default: `read`. */
  readonly mount?: "read" | "write" | "none";
  /** Default: the claim of the item. */
  readonly claimName?: string;
  /** The value of `savedDirectoryMark`. */
  readonly directory?: string;
}

/** Reads or writes a claim. It sets no `fsGroup`, for which the kubelet would change the files. */
export function claimPod(item: Item, access: ClaimAccess) {
  const { isRoot, mount = "read", claimName = item.name, directory = "." } = access;
  const capabilities = mount === "write" ? [readsAll, setsOwner, "FOWNER", "FSETID"] : [readsAll];
  // A read-only volume, in place of a read-only mount, could be staged so for its next pod too.
  const data = {
    name: "data",
    mountPath: claimPath(item.name),
    readOnly: mount === "read",
    ...(directory !== "." && { subPath: directory }),
  };
  const container = {
    name: "restic",
    image: images.restic,
    command: ["/bin/sh", "-c", claimBackupScript],
    env: variables(item, "claim"),
    ...common(isRoot ? capabilities : []),
    volumeMounts: mount === "none" ? [scratch] : [scratch, data],
  };
  const volumes = [{ name: data.name, persistentVolumeClaim: { claimName } }];
  return pod(isRoot, { containers: [container] }, mount === "none" ? [] : volumes);
}

/** The room for the copies of a claim's databases. A tenant's quota has `scratchGiB` for the whole pod. */
const copyRoomGiB = { tenant: scratchGiB / 2, other: 32 } as const;

/** The limit of the pod's disk is the largest of a container, and the kubelet evicts a pod that exceeds it. */
export function copyRoom(owner: keyof typeof copyRoomGiB) {
  const roomGiB = copyRoomGiB[owner];
  const { resources } = common([], owner === "tenant" ? scratchGiB : scratchGiB + roomGiB);
  return { resources, env: [{ name: "ROOM_BYTES", value: String(roomGiB * 2 ** 30) }] };
}

/** Backs up a claim, with a copy of each SQLite database in it. */
export function claimBackupPod(item: Item, isRoot: boolean) {
  const { metadata, spec } = claimPod(item, { isRoot });
  const sqlite = {
    ...sqliteStep(scratch, [{ name: "data", mountPath: claimPath(item.name) }]),
    ...common(isRoot ? [readsAll, setsOwner] : []),
    ...copyRoom("other"),
  };
  const containers = spec.containers.map((container) => ({
    ...container,
    volumeMounts: [...container.volumeMounts, copyMount],
  }));
  const volumes = [...spec.volumes, copyVolume];
  return { metadata, spec: { ...spec, initContainers: [sqlite], containers, volumes } };
}

/** CloudNativePG creates this Secret for the owner of a cluster's first database. */
export const databaseSecretSuffix = "-app";

/** Dumps a database. @param image that of its instances, so that `pg_dump` has their version */
export function databasePod(item: Item, image: string) {
  const login = { PGDATABASE: "dbname", PGUSER: "username", PGPASSWORD: "password" };
  const restic = {
    name: "restic",
    image: images.restic,
    command: copyProgram("restic"),
    ...common(),
    volumeMounts: [scratch],
  };
  const client = {
    name: "client",
    image,
    command: ["/bin/sh", "-c", databaseBackupScript],
    env: [
      ...variables(item, "database"),
      { name: "PGHOST", value: `${item.name}-rw` },
      { name: "PGCONNECT_TIMEOUT", value: "60" },
      ...Object.entries(login).map(([name, key]) => ({
        name,
        valueFrom: { secretKeyRef: { name: item.name + databaseSecretSuffix, key } },
      })),
    ],
    ...common(),
    volumeMounts: [scratch],
  };
  return pod(false, { initContainers: [restic], containers: [client] }, []);
}
