import { kubernetesImages } from "../../../catalog/images";
import { nodeInstaller } from "../../../components/talosNode/machineConfig/installer";
import { imageFields } from "../../../components/talosNode/machineConfig/versions";
import { messageOf } from "../../../base/messageOf";
import type { NodeContext } from "../../deploy/nodes/context";
import { talosctl } from "../../deploy/nodes/programs";
import { versionKeyOf, type UpgradeStep } from "../../deploy/nodes/upgradeSteps";
import type { DeployedNode } from "../../stack/cluster/fromState";

async function pullOn(
  context: NodeContext,
  node: DeployedNode,
  steps: readonly UpgradeStep[],
): Promise<readonly string[]> {
  for (const { part, to, schematic } of steps.filter((step) => step.node === node.name)) {
    const images =
      part === "talos"
        ? [nodeInstaller(context.settings, node, to)]
        : imageFields[part].map(([, name]) => `${kubernetesImages[name]}:${to}`);
    const namespace = part === "talos" || part === "kubelet" ? "system" : "cri";
    for (const image of images) {
      try {
        await talosctl(context, node, ["image", "pull", "--namespace", namespace, image]);
      } catch (error) {
        context.interruption.throwIfAborted();
        const extensions = schematic
          ? `, that it has the extensions in hybrid:sites.${node.site}.extensions`
          : "";
        return [
          `${node.name}: cannot pull ${image} (${messageOf(error)}). ` +
            `Fix: check that the release in hybrid:cluster.${versionKeyOf(part)} exists${extensions}, and that the node reaches the registry`,
        ];
      }
    }
  }
  return [];
}

/** Pulls the images of all steps on their nodes. Returns a line for each node that lacks one. */
export async function pullImages(
  context: NodeContext,
  steps: readonly UpgradeStep[],
): Promise<readonly string[]> {
  context.progress.say("pulling the images on the nodes …");
  return (await Promise.all(context.nodes.map((node) => pullOn(context, node, steps)))).flat();
}
