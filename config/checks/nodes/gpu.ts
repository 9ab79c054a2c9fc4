import { slotOf } from "../../model/nodes/iommuGroup";
import { entryEditFix, placeholder, removalFix, settingFix } from "../../problems/fix";
import { hostOf } from "../../model/nodes/topology";
import { formatValue, type Problem } from "../../problems/problem";
import { type Check, homeNodesOf } from "../common/check";

/** NVIDIA's open kernel modules need Turing or later. Each earlier GPU has a lower id. */
const firstTuringId = "10de:1e00";

/** Checks that each GPU of a host belongs to one VM, and that this VM is a worker without a local-path volume. */
export const gpu: Check = (settings) => {
  const problems: Problem[] = [];
  const owners = new Map<string, string>();
  for (const { path: nodePath, node } of homeNodesOf(settings)) {
    if (node.gpu === undefined) continue;
    const { pciPath, deviceId, iommuGroup } = node.gpu;
    const devices = {
      pciPath: pciPath && `device ${slotOf(pciPath)}`,
      iommuGroup: iommuGroup === undefined ? undefined : `IOMMU group ${iommuGroup}`,
    };
    for (const [key, device] of Object.entries(devices)) {
      if (device === undefined) continue;
      const path = `${nodePath}.gpu.${key}`;
      const place = `${hostOf(node, settings.sites) ?? ""} ${device}`;
      const owner = owners.get(place);
      owners.set(place, owner ?? path);
      if (owner === undefined) continue;
      const message = `expected an unused device, got ${device}, which hybrid:${owner} uses`;
      problems.push({ path, message, ...removalFix(`${nodePath}.gpu`) });
    }
    if (deviceId !== undefined && !deviceId.startsWith("10de:")) {
      const path = `${nodePath}.gpu.deviceId`;
      const message = `expected an NVIDIA device (10de:…), got ${formatValue(deviceId)}; only the NVIDIA driver is installed`;
      problems.push({ path, message, ...settingFix(path, placeholder("10de:device")) });
    } else if (deviceId !== undefined && deviceId < firstTuringId) {
      problems.push({
        path: `${nodePath}.gpu.deviceId`,
        message: `expected a GTX 16, an RTX 20 or a later card (from ${firstTuringId}), got ${formatValue(deviceId)}; NVIDIA's open kernel modules cannot run it`,
        ...entryEditFix(
          "use a card of docs/features/inference.md#supported-cards, or remove this node",
        ),
        finding: { name: "gpus-are-supported", subject: `node '${node.name ?? ""}'` },
      });
    }
    if (node.role === "controlplane") {
      const path = `${nodePath}.role`;
      const message = `expected "worker" for a node with a GPU, got "controlplane"; a GPU driver that hangs the node would stop an etcd member`;
      problems.push({ path, message, ...settingFix(path, "worker") });
    }
    if (node.localPathGiB !== undefined && node.localPathGiB > 0) {
      const path = `${nodePath}.localPathGiB`;
      const message = `expected 0 for a node with a GPU, got ${node.localPathGiB}; Galera and Vault do not run there`;
      problems.push({ path, message, ...settingFix(path, 0) });
    }
  }
  return problems;
};
