import { resourceType } from "../../../base/pulumi/resourceTypes";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { nameOfUrn } from "../../../base/pulumi/urn";
import { checkByHand, judgeIommuGroup } from "../../../config/model/nodes/iommuGroup";
import { hostOf, isVm } from "../../../config/model/nodes/topology";
import type { HomeNodeSettings } from "../../../config/sections/settings";
import { UnavailableError } from "../../base/unavailableError";
import { type Check, type CheckContext, type Finding, unknown } from "../checks/check";

/** True also if the state cannot be read, because it may have the VM. */
const isDeployed = ({ state }: CheckContext, nodeName: string): Promise<boolean> =>
  state.overview().then(
    ({ deployment }) =>
      deployment.resources.some(
        ({ type, urn }) => type === resourceType.homeVm && nameOfUrn(urn) === nodeName,
      ),
    () => true,
  );

async function checkGpu(
  context: CheckContext,
  node: HomeNodeSettings,
  gpu: NonNullable<HomeNodeSettings["gpu"]>,
): Promise<Finding> {
  const host = hostOf(node, context.settings.sites);
  try {
    const verdict = judgeIommuGroup(gpu, host, await context.proxmox.pciDevices(host));
    const isTolerated = verdict.outcome === "problem" && (await isDeployed(context, node.name));
    return { subject: node.name, ...verdict, ...(isTolerated && { outcome: "warning" }) };
  } catch (error) {
    if (!(error instanceof UnavailableError)) throw error;
    return unknown(node.name, `its IOMMU group was not checked: ${error.problem}`, checkByHand);
  }
}

/** Checks that no VM takes further devices from its host with its GPU. For a deployed VM, it only warns. */
export const iommuGroups: Check = {
  name: "iommu",
  skippedWith: "hosts",
  run: (context) =>
    Promise.all(
      allNodes(context.settings)
        .filter(isVm)
        .flatMap((node) => {
          if (node.gpu === undefined) return [];
          return checkGpu(context, node, node.gpu).then((found) => ({ ...found, node: node.name }));
        }),
    ),
};
