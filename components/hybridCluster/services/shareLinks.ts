import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { charts } from "../../../catalog";
import { images } from "../../../catalog/images";
import {
  type MachineShare,
  onAnyDisk,
  placeIn,
  shareDirectory,
  shareHostPaths,
  shareKey,
  shareLink,
  shareMarks,
  shareMountPoint,
} from "../../../config/model/storage/machineShares";
import { type Exports, machineSharesOf } from "../../../config/model/storage/shares";
import { type JsonObject, objectAt } from "../../../base/json";
import { containerSecurity } from "../../../base/kubernetes/containerSecurity";
import { scriptFile } from "../../../base/kubernetes/scriptFile";
import { savedClaimName, sharedClaimName } from "../../../config/model/storage/sharedVolume";

const script = scriptFile(__dirname, "shareLink.sh");

/**
 * Lets pods use a share only while its disk is mounted. Without the disk, they would get the empty mount point on the
 * system disk. Its pod is ready exactly while the share is available.
 */
export function shareLinker(
  name: string,
  share: MachineShare,
  opts: pulumi.CustomResourceOptions,
): k8s.apps.v1.DaemonSet {
  const objectName = share.name === undefined ? "shared-storage" : `share-${share.name}`;
  const labels = { "app.kubernetes.io/name": savedClaimName(share) };
  const links = [share, onAnyDisk(share)].map(shareLink);
  const paths = Object.entries(shareHostPaths);
  const container = {
    name: "link",
    image: images.busybox,
    command: ["/bin/sh", "-c", script, "sh"],
    args: [shareMountPoint(share), shareDirectory(share), ...links],
    readinessProbe: { exec: { command: ["test", "-d", shareLink(share)] }, failureThreshold: 1 },
    resources: { requests: { cpu: "1m", memory: "4Mi" }, limits: { memory: "64Mi" } },
    securityContext: containerSecurity({ capabilities: ["DAC_READ_SEARCH"] }),
    volumeMounts: paths.map(([volume, mountPath]) => ({
      name: volume,
      mountPath,
      // For a disk that Talos mounts later.
      mountPropagation: "HostToContainer",
    })),
  };
  const spec = {
    nodeSelector: { "kubernetes.io/hostname": share.node },
    priorityClassName: "system-node-critical",
    automountServiceAccountToken: false,
    securityContext: { runAsUser: 0, seccompProfile: { type: "RuntimeDefault" } },
    containers: [container],
    volumes: paths.map(([volume, path]) => ({
      name: volume,
      hostPath: { path, type: "DirectoryOrCreate" },
    })),
  };
  const annotations = {
    // A missing disk must not stop the deployment of everything else.
    "pulumi.com/skipAwait": "true",
    [shareMarks.key]: shareKey(share),
    ...(share.filesystem !== undefined && { [shareMarks.disk]: share.filesystem }),
  };
  return new k8s.apps.v1.DaemonSet(
    `${name}-${objectName}`,
    {
      metadata: { name: objectName, namespace: charts.localPath.namespace, annotations },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    },
    opts,
  );
}

/** The shares that get another disk or machine. @param resources type and outputs of each resource of the state */
export const movedShareWarnings = (resources: JsonObject, exports: Exports): readonly string[] =>
  machineSharesOf(exports).flatMap((share) => {
    const objects = Object.values(resources).map((resource) => objectAt(resource, "outputs"));
    const before = placeIn(objects, share) ?? share;
    return sharedClaimName(before) === sharedClaimName(share)
      ? []
      : `hybrid:${shareKey(share)} gets another disk or machine, and nothing copies its files. Its applications do not start without their files. If the former disk is lost, run 'hybrid restore' instead, which fills the new one from the backup.`;
  });
