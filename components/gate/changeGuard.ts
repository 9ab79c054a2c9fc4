import * as pulumi from "@pulumi/pulumi";
import { completeAppsOf } from "../../config/checks/appEntries";
import { ConfigError, formatProblem } from "../../config/configError";
import { checkedFixedSettings, deployedStack } from "../../config/deployedStack";
import { textAt } from "../../config/json";
import { volumeProblems } from "../../config/planning/appChanges";
import type { DeployedNode } from "../../config/planning/deployedNodes";
import type { FixedSettings } from "../../config/planning/fixedSettings";
import { listedDeployedNodes } from "../../config/planning/shapeChanges";
import { replacedNode } from "../../config/replaceRun";
import type { Settings } from "../../config/schema";
import { deployedResources } from "../../config/stackState";
import type { HeldVersions } from "../../config/upgradeRun";
import { deployedApps } from "../apps/deployedApps";
import { repositoryKeyProblems } from "../backup/keyRotation";
import { versionChange } from "../talos/versions";
import { rejectLeavingMembers } from "./leavingMembers";
import { rejectDuringRestore } from "./unfinishedRestore";

/** The error for versions that only `hybrid upgrade` may apply to the deployed nodes of the stack file. */
export function pendingUpgrade(
  { cluster, nodes: listed }: Settings,
  deployed: readonly DeployedNode[],
  stack: string,
): string | undefined {
  const wanted = {
    machine: {
      install: { image: `installer:${cluster.talosVersion}` },
      kubelet: { image: `kubelet:${cluster.kubernetesVersion}` },
    },
  };
  const nodes = deployed.filter(({ name }) => listed.some((node) => node.name === name));
  const errors = nodes.map(({ generatedConfiguration, patches }) => {
    const imagesOf = (field: string): readonly string[] =>
      patches.map((patch) => textAt(patch, "machine", field, "image")).filter(Boolean);
    const kubelet = /image: (\S+\/kubelet:\S+)/.exec(generatedConfiguration)?.[1] ?? "";
    const [installer = "", ...overrides] = imagesOf("install");
    // The hook of the machine config judges an image that `talosPatches` or an unfinished upgrade overrides.
    const machine = {
      install: { image: overrides.length === 0 ? installer : "" },
      kubelet: { image: imagesOf("kubelet").length === 0 ? kubelet : "" },
    };
    return versionChange([{ machine }], [wanted], stack);
  });
  return errors.find((error) => error !== undefined);
}

async function checkChanges(settings: Settings, isUpgrade: boolean): Promise<FixedSettings> {
  await rejectDuringRestore(await deployedResources(), pulumi.getStack());
  const fixedSettings = await checkedFixedSettings(settings);
  if (replacedNode() !== undefined) return fixedSettings;
  // `guardApps` prints the details, but holds back only the applications.
  const paths = volumeProblems(await deployedApps(), completeAppsOf(settings), settings).map(
    ({ path }) => `hybrid:${path}`,
  );
  if (paths.length > 0) {
    throw new pulumi.RunError(`${paths.join(", ")}: refused, so this run changes no resource`);
  }
  const [stack, deployed] = [pulumi.getStack(), await deployedStack()];
  const resources = await deployedResources();
  for (const problem of repositoryKeyProblems(settings, resources)) {
    if (!problem.isWarning) throw new ConfigError([problem], stack);
    await pulumi.log.warn(formatProblem(problem, stack));
  }
  await rejectLeavingMembers(settings, listedDeployedNodes(deployed), resources, stack);
  if (isUpgrade) return fixedSettings;
  const error = pendingUpgrade(settings, deployed.nodes, stack);
  if (error !== undefined) throw new pulumi.RunError(error);
  return fixedSettings;
}

/**
 * Applies the refusals of `config/changeRules.ts`. Every resource that the program creates after this call
 * waits for the result, so a refused run changes nothing, also without a preview.
 *
 * @returns the value of the stack output `fixedSettings`
 */
export function guardChanges(settings: Settings, upgrade?: HeldVersions): Promise<FixedSettings> {
  const checked = checkChanges(settings, upgrade !== undefined);
  // After a refusal, the resources wait until the program ends. A rejection would be reported by each of them.
  const dependsOn = new Promise<pulumi.Resource[]>((resolve) => {
    // Leaves the rejection unhandled: a program that succeeds without resources would delete them all.
    void checked.then(() => {
      resolve([]);
    });
  });
  pulumi.runtime.registerStackTransformation(({ props, opts }) => {
    // A child waits for its parent.
    if (opts.parent !== undefined) return undefined;
    return { props, opts: pulumi.mergeOptions(opts, { dependsOn }) };
  });
  return checked;
}
