import type { types } from "@pulumi/kubernetes";
import type { Live } from "./live";

/* The built-in kinds that we read from a cluster, and their parts. Types load nothing at run time. */

export type ApiGroup = Live<{ versions: { groupVersion: string }[] }>;
export type ManagedFieldsEntry = Live<types.output.meta.v1.ManagedFieldsEntry>;
export type ObjectMeta = Live<types.output.meta.v1.ObjectMeta>;
export type OwnerReference = Live<types.output.meta.v1.OwnerReference>;
export type Selector = Live<types.output.meta.v1.LabelSelector>;

export type ConfigMap = Live<types.output.core.v1.ConfigMap>;
export type Event = Live<types.output.core.v1.Event>;
export type Namespace = Live<types.output.core.v1.Namespace>;
export type Node = Live<types.output.core.v1.Node>;
export type PersistentVolume = Live<types.output.core.v1.PersistentVolume>;
export type PersistentVolumeClaim = Live<types.output.core.v1.PersistentVolumeClaim>;
export type ResourceQuota = Live<types.output.core.v1.ResourceQuota>;
export type Secret = Live<types.output.core.v1.Secret>;
export type Service = Live<types.output.core.v1.Service>;

export type Pod = Live<types.output.core.v1.Pod>;
export type PodTemplate = Live<types.output.core.v1.PodTemplateSpec>;
export type PodSpec = Live<types.output.core.v1.PodSpec>;
export type Container = Live<types.output.core.v1.Container>;
export type ContainerStatus = Live<types.output.core.v1.ContainerStatus>;
export type ContainerTermination = Live<types.output.core.v1.ContainerStateTerminated>;
export type Volume = Live<types.output.core.v1.Volume>;
export type VolumeMount = Live<types.output.core.v1.VolumeMount>;

export type DaemonSet = Live<types.output.apps.v1.DaemonSet>;
export type Deployment = Live<types.output.apps.v1.Deployment>;
export type ReplicaSet = Live<types.output.apps.v1.ReplicaSet>;
export type StatefulSet = Live<types.output.apps.v1.StatefulSet>;

export type CronJob = Live<types.output.batch.v1.CronJob>;
export type Job = Live<types.output.batch.v1.Job>;

export type Lease = Live<types.output.coordination.v1.Lease>;
export type PodDisruptionBudget = Live<types.output.policy.v1.PodDisruptionBudget>;

export type ClusterRole = Live<types.output.rbac.v1.ClusterRole>;

export type StorageClass = Live<types.output.storage.v1.StorageClass>;
export type VolumeAttachment = Live<types.output.storage.v1.VolumeAttachment>;
