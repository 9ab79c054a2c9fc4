import { images } from "../../../catalog/images";
import type * as k8s from "@pulumi/kubernetes";
import type { Settings } from "../../../config/sections/settings";
import { bucketUpload, sourceFile } from "../../shared/uploads/bucketUpload";
import { jobs } from "../../../catalog/containers";
import { resourcesOf } from "../../../catalog/values";
import { controlPlaneToleration } from "../../shared/workloads/placement";
import { derivedRecipient, recipientVariable, sealScript } from "../../shared/uploads/sealBackup";
import { snapshotJob, snapshotUser } from "../../shared/uploads/snapshotJob";
import { unprivileged } from "../../shared/workloads/unprivileged";
import { onSite } from "../../../config/names/siteLabel";
import {
  runsWorkloads,
  type Topology,
  type TopologyNode,
} from "../../../config/model/nodes/topology";
import { snapshotPattern } from "../../shared/uploads/etcdBackup";

type SnapshotSettings = NonNullable<Settings["cluster"]["etcd"]["snapshots"]>;

/** Names of the objects in the namespace. */
export const snapshotNames = {
  job: "etcd-snapshot",
  /** Talos ServiceAccount, and the Secret with its client configuration that Talos creates. */
  talosAccount: "etcd-snapshot-talos",
  /** Secret with the bucket's credentials. */
  bucketSecret: "etcd-snapshot-bucket",
} as const;

const work = "/snapshot";
const talosconfigDirectory = "/var/run/secrets/talos.dev";
const plainFile = "etcd.snapshot";
/** Image of the nodes' Talos version. It has no shell. */
const talosctl = (version: string): string => `ghcr.io/siderolabs/talosctl:${version}`;

/** The source of a snapshot is the UID of `kube-system`, the first UUID after its key. A restore of etcd keeps it. */
const findSource = (directory: string): string => `
LC_ALL=C tr -cs 'a-z0-9/-' '\\n' <${directory}/${plainFile} | awk '$0 == "/registry/namespaces/kube-system" { found = 1 }
  found && /^[0-9a-f]+-[0-9a-f]+-[0-9a-f]+-/ { print substr($0, 1, 36); exit }' >${directory}/${sourceFile}`;

/** Encrypts the snapshot. The file gets its final name, the current time, when it is complete. */
export const encryptionScript = (directory: string, recipients: readonly string[]): string =>
  findSource(directory) + sealScript(directory, recipients, plainFile, snapshotPattern.slice(1));

/** With `hybrid:backup`, the identity that follows from the seed decrypts the snapshots too. */
export const usesDerivedKey = (settings: SnapshotSettings): boolean => "isFilled" in settings;

const recipientsOf = (settings: SnapshotSettings): readonly string[] => [
  ...(usesDerivedKey(settings) ? [derivedRecipient] : []),
  ...settings.recipients,
];

/** The CronJob that creates an etcd snapshot, encrypts it and uploads it. */
export function snapshotSpec(
  talosVersion: string,
  settings: SnapshotSettings,
  { core, api }: Pick<Topology<TopologyNode>, "core" | "api"> = { core: "vps", api: [] },
): k8s.types.input.batch.v1.CronJobSpec {
  const mounted = { name: "work", mountPath: work };
  const resources = resourcesOf(jobs.etcdSnapshot);
  const common = { resources, securityContext: unprivileged };
  return snapshotJob(settings.cron, {
    // The pod uses the Talos API only, with the credentials of a Secret.
    automountServiceAccountToken: false,
    // The snapshot comes from the control plane on which the pod runs.
    nodeSelector: { ...onSite(core), [controlPlaneToleration.key]: "" },
    ...(!api.every(runsWorkloads) && { tolerations: [controlPlaneToleration] }),
    securityContext: snapshotUser,
    initContainers: [
      {
        name: "save",
        image: talosctl(talosVersion),
        command: ["/talosctl"],
        args: [
          `--talosconfig=${talosconfigDirectory}/config`,
          "--endpoints=$(NODE_ADDRESS)",
          "--nodes=$(NODE_ADDRESS)",
          "etcd",
          "snapshot",
          `${work}/${plainFile}`,
        ],
        env: [
          { name: "NODE_ADDRESS", valueFrom: { fieldRef: { fieldPath: "status.hostIP" } } },
          { name: "HOME", value: work },
        ],
        ...common,
        volumeMounts: [mounted, { name: "talos", mountPath: talosconfigDirectory, readOnly: true }],
      },
      {
        name: "seal",
        image: images.age,
        command: ["/bin/sh", "-c", encryptionScript(work, recipientsOf(settings))],
        env: [
          { name: "HOME", value: work },
          ...(usesDerivedKey(settings) ? [recipientVariable] : []),
        ],
        ...common,
        volumeMounts: [mounted],
      },
    ],
    containers: [
      bucketUpload({
        settings,
        directory: work,
        pattern: snapshotPattern,
        secretName: snapshotNames.bucketSecret,
        resources,
      }),
    ],
    volumes: [
      { name: "talos", secret: { secretName: snapshotNames.talosAccount } },
      // Unencrypted, but on the same disk as etcd, and deleted with the pod.
      { name: "work", emptyDir: { sizeLimit: "4Gi" } },
    ],
  });
}

/** Description of the backups for the stack output `backups`. */
export function snapshotStatement(
  snapshots: SnapshotSettings | undefined,
  controlPlanes = 3,
): string {
  if (snapshots === undefined) {
    const loss =
      controlPlanes === 1
        ? "the control plane loses its disk"
        : "two control planes lose their disks";
    return `etcd: NONE; if ${loss}, all Kubernetes objects are lost`;
  }
  const { bucket, prefix, cron, retentionDays } = snapshots;
  return `etcd: to ${bucket}/${prefix} at '${cron}' UTC, kept ${String(retentionDays)} days, encrypted for ${String(recipientsOf(snapshots).length)} age recipients`;
}
