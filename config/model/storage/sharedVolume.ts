import { createHash } from "node:crypto";
import { isOnMachine, type MachineShare, shareLink, shareName } from "./machineShares";
import { type AnyShare, sharedStorageClass } from "../../sections/sharedStorage";
import { siteLabelKey } from "../../names/siteLabel";

const digest = (...parts: readonly (string | undefined)[]): string =>
  createHash("sha256").update(parts.join(":")).digest("hex").slice(0, 8);

/** The claim through which it is backed up, which names its backups. On a machine, it outlasts the disk and the node. */
export const savedClaimName = (share: AnyShare): string =>
  `shared-${isOnMachine(share) ? digest(shareName(share), "", share.directory) : digest(share.server, share.path)}`;

/** The claim that pods mount. A volume cannot change its place. Another one gets a new claim, before the old one is deleted. */
export const sharedClaimName = (share: AnyShare): string =>
  `${savedClaimName(share)}${isOnMachine(share) ? `-${digest(share.node, share.filesystem)}` : ""}`;

/** The `savedClaimName` of the share to which a claim of the program leads; undefined for any other claim. */
export const savedNameIn = (claim = ""): string | undefined =>
  /^shared-[\da-f]{8}(?=$|-[\da-f]{8}$)/.exec(claim)?.[0];

const onNodes = (key: string, value: string) => ({
  required: {
    nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values: [value] }] }],
  },
});

const retained = { storageClassName: sharedStorageClass, persistentVolumeReclaimPolicy: "Retain" };

const nfsSpec = ({ server = "", path = "" }: AnyShare) => ({
  ...retained,
  nfs: { server, path },
  // NFS 3 needs rpc.statd for locks, which Talos does not run.
  mountOptions: ["nfsvers=4"],
  nodeAffinity: onNodes(siteLabelKey, "home"),
});

const machineSpec = (share: MachineShare) => ({
  ...retained,
  // On a `local` volume, the kubelet would give each file to the `fsGroup` of a pod.
  hostPath: { path: shareLink(share), type: "Directory" },
  nodeAffinity: onNodes("kubernetes.io/hostname", share.node),
});

/** The spec of a PersistentVolume of the whole share, without its size and access modes. */
export function sharedVolumeSpec(share: AnyShare & { server: string }): ReturnType<typeof nfsSpec>;
export function sharedVolumeSpec(share: AnyShare): ReturnType<typeof nfsSpec | typeof machineSpec>;
export function sharedVolumeSpec(share: AnyShare): object {
  return isOnMachine(share) ? machineSpec(share) : nfsSpec(share);
}
