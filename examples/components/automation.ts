import * as automation from "@pulumi/pulumi/automation";
import { HybridCluster, type HybridClusterInputs, Vault } from "hybrid";

/** The resources of one stack. */
export function program(args: HybridClusterInputs): Record<string, unknown> {
  const { name } = args.settings.cluster;
  const cluster = new HybridCluster(name, args);
  new Vault(`${name}-vault`, { cluster });
  const { kubeconfig, talosconfig, installers } = cluster;
  return { kubeconfig, talosconfig, installers };
}

/** Deploys a cluster with Vault from your own process. A refusal rejects the promise. */
export async function deploy(
  stackName: string,
  args: HybridClusterInputs,
  options: Pick<automation.UpOptions, "policyPacks" | "policyPackConfigs" | "onOutput">,
): Promise<automation.OutputMap> {
  const stack = await automation.LocalWorkspace.createOrSelectStack({
    projectName: "clusters",
    stackName,
    program: () => Promise.resolve(program(args)),
  });
  // Rules that compare resources can only stop a preview.
  await stack.preview(options);
  return (await stack.up(options)).outputs;
}
