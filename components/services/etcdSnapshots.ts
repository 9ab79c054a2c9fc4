import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { type Dependencies, dependenciesOf } from "../run/dependencies";
import type { Settings } from "../../config/sections/settings";
import type { BackupSecretKey } from "../../config/base/secrets/coreSecrets";
import { topologyOf } from "../../config/model/nodes/topology";
import { etcdBackupNamespace, etcdBackupRole } from "../etcd/names";
import { snapshotNames, snapshotSpec, snapshotStatement, usesDerivedKey } from "../etcd/snapshots";
import { backupKeysOf, type InCluster, joinCluster, type WithInputs } from "./inCluster";
import type { DerivedKeys } from "../keys/derivedKeys";
import { bucketSecretKeys } from "../uploads/bucketUpload";
import { operatorObject } from "../kubernetes/operatorObject";
import { createRecipient } from "../uploads/sealBackup";

export interface EtcdSnapshotsArgs extends Dependencies {
  /** A validated stack file. */
  readonly settings: Pick<Settings, "cluster"> & Partial<Pick<Settings, "nodes">>;
  /** Credentials of the backup bucket, if the stack file configures one. */
  readonly backupKeys?: Readonly<Record<BackupSecretKey, pulumi.Output<string>>> | undefined;
  /** `auth.keys`. Required with `hybrid:backup`. */
  readonly keys?: DerivedKeys | undefined;
}

function argsOf({ cluster }: InCluster): EtcdSnapshotsArgs {
  const { settings, auth } = cluster;
  return {
    settings,
    keys: auth.keys,
    backupKeys: backupKeysOf(cluster, settings.cluster.etcd.snapshots),
  };
}

/**
 * Uploads encrypted etcd snapshots to a bucket on a schedule. Creates nothing unless
 * `cluster.etcd.snapshots` is set.
 */
export class EtcdSnapshots extends pulumi.ComponentResource {
  /** Description of the backups for the stack output. */
  public readonly backups: string;

  public constructor(
    name: string,
    inputs: WithInputs<EtcdSnapshotsArgs> | InCluster,
    options?: pulumi.ComponentResourceOptions,
  ) {
    const [args, opts] = joinCluster(
      { type: "EtcdSnapshots", name, expand: argsOf },
      inputs,
      options,
    );
    const { settings, backupKeys } = args;
    const dependsOn = dependenciesOf(args);
    const { talosVersion, etcd } = settings.cluster;
    super("hybrid:cluster:EtcdSnapshots", name, { talosVersion }, opts);
    const child = { parent: this };
    if (etcd.snapshots !== undefined && backupKeys !== undefined) {
      const namespace = new k8s.core.v1.Namespace(
        name,
        {
          metadata: {
            name: etcdBackupNamespace,
            labels: { "pod-security.kubernetes.io/enforce": "restricted" },
          },
        },
        { ...child, dependsOn: [...dependsOn] },
      );
      const inNamespace = { ...child, dependsOn: [namespace] };
      new k8s.networking.v1.NetworkPolicy(
        `${name}-deny-ingress`,
        {
          metadata: { name: "deny-ingress", namespace: etcdBackupNamespace },
          spec: { podSelector: {}, policyTypes: ["Ingress"] },
        },
        inNamespace,
      );
      // Talos creates a Secret of the same name: a client configuration with these roles.
      const account = operatorObject(
        `${name}-account`,
        {
          apiVersion: "talos.dev/v1alpha1",
          kind: "ServiceAccount",
          name: snapshotNames.talosAccount,
          namespace: etcdBackupNamespace,
          spec: { roles: [etcdBackupRole] },
        },
        inNamespace,
      );
      const keys = new k8s.core.v1.Secret(
        `${name}-bucket`,
        {
          metadata: { name: snapshotNames.bucketSecret, namespace: etcdBackupNamespace },
          stringData: {
            [bucketSecretKeys.accessKeyId]: backupKeys.backupAccessKeyId,
            [bucketSecretKeys.secretKey]: backupKeys.backupSecretKey,
          },
        },
        inNamespace,
      );
      const recipients: pulumi.Resource[] = [];
      if (usesDerivedKey(etcd.snapshots)) {
        if (args.keys === undefined) {
          throw new pulumi.ResourceError(
            "hybrid:backup: expected the keys that encrypt the etcd snapshots, got none. Fix: in index.ts, add 'keys: auth.keys' to the arguments of EtcdSnapshots",
            this,
            true,
          );
        }
        recipients.push(createRecipient(name, etcdBackupNamespace, args.keys, inNamespace));
      }
      new k8s.batch.v1.CronJob(
        `${name}-job`,
        {
          metadata: { name: snapshotNames.job, namespace: etcdBackupNamespace },
          spec: snapshotSpec(talosVersion, etcd.snapshots, settings.nodes && topologyOf(settings)),
        },
        { ...child, dependsOn: [account, keys, ...recipients] },
      );
    }
    const controlPlanes = settings.nodes?.filter(({ role }) => role === "controlplane");
    this.backups = snapshotStatement(etcd.snapshots, controlPlanes?.length);
    this.registerOutputs({ backups: this.backups });
  }
}
