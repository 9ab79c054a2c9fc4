import { messageOf } from "../config/messageOf";
import type { NodeSettings, Settings } from "../config/schema";
import { StackFileError } from "../config/stackFile";
import {
  generateConfiguration,
  generateSecrets,
  TalosctlMissing,
  validationErrors,
} from "../simulation/talos/talosctl";
import { nodeConfiguration } from "./nodeConfiguration";

/** Why Talos rejects the machine config of a node; empty if it accepts it. */
async function rejection(settings: Settings, node: NodeSettings, secrets: string): Promise<string> {
  const { name: clusterName, talosVersion, kubernetesVersion } = settings.cluster;
  try {
    const configuration = await generateConfiguration({
      clusterName,
      endpoint: "https://localhost:6443",
      secrets,
      role: node.role,
      talosVersion,
      kubernetesVersion,
      hasDocs: false,
      hasExamples: false,
      patches: nodeConfiguration(settings, node).split(/^---\n/m),
    });
    return await validationErrors(configuration);
  } catch (error) {
    return messageOf(error);
  }
}

/**
 * Generates the machine config of each node with throwaway keys, and validates it as the node does.
 *
 * @returns a note if `talosctl` is not installed
 * @throws StackFileError with the nodes and the errors of Talos
 */
export async function validateMachineConfigs(
  settings: Settings,
  stack: string,
): Promise<string | undefined> {
  const secrets = await generateSecrets(settings.cluster.talosVersion).catch((error: unknown) => {
    if (!(error instanceof TalosctlMissing)) throw error;
  });
  if (secrets === undefined) {
    return "machine configs: not validated, talosctl is missing. Fix: make tools";
  }
  const { nodes, talosPatches } = settings;
  const reasons = await Promise.all(nodes.map((node) => rejection(settings, node, secrets)));
  const distinct = [...new Set(reasons)].filter((reason) => reason !== "");
  if (distinct.length === 0) return undefined;
  const lines = distinct.flatMap((reason) => {
    const group = nodes.filter((_, index) => reasons[index] === reason);
    const paths = Object.keys(talosPatches)
      .filter((key) => group.some(({ name, role }) => ["all", role, name].includes(key)))
      .map((key) => `hybrid:talosPatches.${key}`);
    const subject = paths.join(", ") || "hybrid:nodes";
    return [
      `  ${subject}: expected a valid machine config for ${group.map(({ name }) => name).join(", ")}, got: ${reason.replaceAll(/\s+/g, " ").trim()}`,
      `    fix: in Pulumi.${stack}.yaml, correct or remove the value that Talos names`,
    ];
  });
  throw new StackFileError(
    [`Talos rejects settings of Pulumi.${stack}.yaml:`, ...lines].join("\n"),
  );
}
