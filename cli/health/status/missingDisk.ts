import { charts } from "../../../catalog";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import { machineSharesOf } from "../../../config/model/storage/shares";
import { isOwnMachine } from "../../../config/model/nodes/topology";
import { machineVolumesDirectory } from "../../../config/model/storage/volumeClasses";
import { savedClaimName, savedNameIn } from "../../../config/model/storage/sharedVolume";
import {
  claimNamesOf,
  hasCondition,
  isActive,
  labelOf,
  nodeNameOf,
} from "../../stack/cluster/objects";
import { deadDiskFix, missingShareText } from "../../stack/vendors/deadDisk";
import { lastWarningText, type StatusContext } from "./context";
import type { Cause } from "./placementCause";

/** A disk is mounted within this time after a boot. */
const mountSeconds = 60;

/** Names the disk that the machine of a pod lacks. A pod that has lost it while it runs can still be ready. */
export function missingDiskCause(
  { cluster, settings }: StatusContext,
  pod: Pod,
): Cause | undefined {
  const node = allNodes(settings)
    .filter(isOwnMachine)
    .find(({ name }) => name === nodeNameOf(pod));
  if (node === undefined || !isActive(pod)) return undefined;
  const found = (cause: string): Cause => ({
    kind: "volume",
    cause,
    next: deadDiskFix(node.address),
  });
  // The pod that links a share is ready exactly while its disk is readable.
  const failing = cluster.in(charts.localPath.namespace, "pods").filter((link) => {
    const since = link.status?.containerStatuses?.[0]?.state?.running?.startedAt;
    const isDue = Boolean(since) && cluster.secondsSince(since, node.name) > mountSeconds;
    return nodeNameOf(link) === node.name && isActive(link) && !isReady(link) && isDue;
  });
  const share = machineSharesOf(settings).find((candidate) => {
    const name = savedClaimName(candidate);
    const link = failing.find((linkPod) => labelOf(linkPod, "app.kubernetes.io/name") === name);
    return link && (link === pod || claimNamesOf(pod).map(savedNameIn).includes(name));
  });
  if (share) return found(missingShareText(settings, share, `missing on ${node.name}`));
  if (isReady(pod) || hasCondition(pod, "PodReadyToStartContainers")) return undefined;
  const warning = lastWarningText(cluster, pod, ["FailedMount"]);
  return new RegExp(`path "${machineVolumesDirectory}/[^"]+" does not exist`).test(warning)
    ? found(`its volume is missing on ${node.name}, or the disk with all volumes`)
    : undefined;
}
