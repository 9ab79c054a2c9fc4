// @lazyImports
import * as proxmox from "@bpg/pulumi-proxmoxve";
import * as pulumi from "@pulumi/pulumi";
import { messageOf } from "../../../base/messageOf";
import { isSimulated } from "../../../config/run/simulatedRun";
import { isRepair } from "../../../config/run/repairRun";
import {
  checkByHand,
  type GroupVerdict,
  judgeIommuGroup,
} from "../../../config/model/nodes/iommuGroup";
import { warn } from "../../../config/problems/wording";
import type { HomeNodeSettings } from "../../../config/sections/settings";
import { resourceHook } from "../../shared/run/hooks";
import { checkConnection } from "./movedVms";

interface HostGpu {
  readonly gpu: NonNullable<HomeNodeSettings["gpu"]>;
  readonly host: string;
  readonly endpoint: string;
}

async function askHost(
  { gpu, host, endpoint }: HostGpu,
  parent: pulumi.Resource,
): Promise<GroupVerdict> {
  const unknown = (cause: string): GroupVerdict => ({
    outcome: "unknown",
    seen: `Proxmox VE does not list the PCI devices of ${host}: ${cause}`,
    fix: checkByHand,
  });
  try {
    if (!isSimulated()) await checkConnection(endpoint);
    const listed = await proxmox.hardware.getPci({ nodeName: host }, { parent });
    const { devices } = listed as Partial<typeof listed>;
    if (devices === undefined) return unknown("the settings of its provider are not known yet");
    return judgeIommuGroup(gpu, host, devices);
  } catch (error) {
    return unknown(messageOf(error).replaceAll(/\s+/g, " ").trim());
  }
}

/**
 * Fails the step that gives a VM a GPU whose IOMMU group has a disk or a network card of the host, also in a preview.
 * A repair gets a warning, and so does a group that cannot be read.
 */
export function rejectSharedIommuGroup(
  nodeName: string,
  hostGpu: HostGpu,
  parent: pulumi.Resource,
): pulumi.ResourceHook {
  let answer: Promise<GroupVerdict> | undefined;
  return resourceHook(
    `${nodeName}-iommu-group`,
    async () => {
      const verdict = await (answer ??= askHost(hostGpu, parent));
      if (verdict.outcome === "ok") return;
      const isUnknown = verdict.outcome === "unknown";
      // An offline preview has neither the host nor its devices.
      if (isUnknown && isSimulated() && pulumi.runtime.isDryRun()) return;
      const unchecked = isUnknown ? "its IOMMU group was not checked: " : "";
      const message = `${nodeName}: ${unchecked}${verdict.seen}. Fix: ${verdict.fix}`;
      if (verdict.outcome === "problem" && !isRepair()) throw new Error(message);
      await warn(message);
    },
    { onDryRun: true },
  );
}
