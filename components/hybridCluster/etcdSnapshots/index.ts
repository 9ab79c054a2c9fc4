import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { topologyOf } from "../../../config/model/nodes/topology";
import { orRefuse } from "../../../config/problems/refusal";
import { operatorObject } from "../../shared/kubernetes/operatorObject";
import { compositionOf } from "../../shared/run/composition";
import { bucketSecretKeys } from "../../shared/uploads/bucketUpload";
import { etcdBackupNamespace, etcdBackupRole } from "../../shared/uploads/etcdBackup";
import { createRecipient } from "../../shared/uploads/sealBackup";
import { backupKeysOf, clusterOf, dependenciesOf, type InCluster, joinCluster } from "../inCluster";
import { snapshotNames, snapshotSpec, snapshotStatement, usesDerivedKey } from "./snapshots";

/**
 * Uploads encrypted etcd snapshots to a bucket on a schedule. Creates nothing unless
 * `cluster.etcd.snapshots` is set.
 */
export class EtcdSnapshots extends pulumi.ComponentResource {
  /** Description of the backups for the stack output. */
  public readonly backups: string;

  public constructor(name: string, args: InCluster, opts?: pulumi.ComponentResourceOptions) {
    const cluster = clusterOf("EtcdSnapshots", args);
    const joined = joinCluster({ type: "EtcdSnapshots", name }, cluster, opts);
    super(
      "hybrid:cluster:EtcdSnapshots",
      name,
      { talosVersion: cluster.settings.cluster.talosVersion },
      joined,
    );
    const { settings, auth } = cluster;
    const { talosVersion, etcd } = settings.cluster;
    const backupKeys = orRefuse(() => backupKeysOf(cluster, etcd.snapshots));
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
        { ...child, dependsOn: [...dependenciesOf(args)] },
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
        recipients.push(createRecipient(name, etcdBackupNamespace, auth.keys, inNamespace));
      }
      new k8s.batch.v1.CronJob(
        `${name}-job`,
        {
          metadata: { name: snapshotNames.job, namespace: etcdBackupNamespace },
          spec: snapshotSpec(talosVersion, etcd.snapshots, topologyOf(settings)),
        },
        { ...child, dependsOn: [account, keys, ...recipients] },
      );
    }
    const controlPlanes = settings.nodes.filter(({ role }) => role === "controlplane");
    this.backups = snapshotStatement(etcd.snapshots, controlPlanes.length);
    compositionOf(settings).backups["etcd"] = this.backups;
    this.registerOutputs({ backups: this.backups });
  }
}
