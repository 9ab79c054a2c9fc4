import * as pulumi from "@pulumi/pulumi";
import { checkedFixedSettings } from "../../../config/deployed/changes/deployedStack";
import { textAt } from "../../../base/json";
import { clusterResources } from "../../../config/deployed/state/clusterResources";
import type { DeployedNode } from "../../../config/deployed/state/nodes";
import { deployedStackOf } from "../../../config/deployed/changes/deployedSettings";
import type { FixedSettings } from "../../../config/deployed/changes/fixedSettings";
import { listedDeployedNodes } from "../../../config/deployed/changes/shapeChanges";
import { asGuardRefusal, guarded, guardRun } from "../../../config/problems/refusal";
import { isInCode } from "../../../config/problems/wording";
import { replacedNode } from "../../../config/run/replaceRun";
import type { Settings } from "../../../config/sections/settings";
import { deployedResources } from "../../../base/pulumi/stackState";
import type { HeldVersions } from "../../../config/deployed/state/upgradeRun";
import { rejectDriverChange } from "../deletions/csiDriver";
import { clusterCount, ofCluster } from "../../shared/run/ofCluster";
import { versionChange } from "../../talosNode/machineConfig/versions";
import { rejectLeavingMembers } from "./leavingMembers";
import { rejectDuringDestruction } from "./unfinishedDestruction";
import { rejectDuringRestore } from "./unfinishedRestore";
import { compositionOf } from "../../shared/run/composition";
import { platformOfSettings, platformOfState } from "../../shared/run/platform";

/** The error for versions that only `hybrid upgrade` may apply to the deployed nodes of the stack file. */
export function pendingUpgrade(
  { cluster, nodes: listed }: Settings,
  deployed: readonly DeployedNode[],
  stack: string,
  isUpgrade = false,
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
    return versionChange([{ machine }], [wanted], stack, isUpgrade);
  });
  return errors.find((error) => error !== undefined);
}

/** The state of the guard of one cluster. */
interface Guard {
  upgrade?: HeldVersions | undefined;
  /** The program has called `guardChanges`. */
  hasAllSections?: true;
  /** The check that has not started yet. */
  next?: Promise<FixedSettings> | undefined;
}

const guardOf = ofCluster((): Guard => ({}));

/** The class of the component that deploys a section. */
const componentsBySection: Readonly<Record<string, string>> = {
  vault: "Vault",
  dns: "GaleraDns",
  inference: "GpuInference",
};

async function checkChanges(
  settings: Settings,
  { upgrade, hasAllSections }: Guard,
): Promise<FixedSettings> {
  const stack = pulumi.getStack();
  const all = await deployedResources();
  const { components } = compositionOf(settings);
  const created = [...components.values()];
  const isJudged = (section: string): boolean =>
    hasAllSections === true || created.includes(componentsBySection[section] ?? "");
  const resources = clusterResources(
    all,
    settings.cluster.name,
    [...components.keys()],
    clusterCount(),
  );
  rejectDuringDestruction(all, stack);
  await rejectDuringRestore(resources, stack);
  const read = deployedStackOf(resources, settings.helmValues);
  // A component that the program creates later starts another check, which judges its section.
  const judgedOf = (fixed: FixedSettings): FixedSettings =>
    Object.fromEntries(
      Object.entries(fixed).filter(([key]) => {
        const section = /^(vault(?=\.(flavor|storage))|dns|inference)/.exec(key)?.[0];
        return section === undefined || isJudged(section);
      }),
    );
  const deployed = { ...read, fixedSettings: judgedOf(read.fixedSettings) };
  const platform = platformOfSettings(settings) ?? platformOfState(resources);
  // The next run takes the output for what is deployed, so it has no value that this check has not compared.
  const fixedSettings = judgedOf(
    await checkedFixedSettings(settings, { resources, stack: deployed }, platform),
  );
  if (replacedNode() !== undefined) return fixedSettings;
  await platform?.rejectDataLoss(settings, resources);
  await rejectLeavingMembers(settings, listedDeployedNodes(deployed), resources, stack);
  if (isJudged("vault")) await rejectDriverChange(settings, resources);
  const isUpgrade = upgrade !== undefined;
  // `hybrid upgrade` has checked the versions that the nodes report.
  if (isUpgrade && !isInCode()) return fixedSettings;
  const error = pendingUpgrade(settings, deployed.nodes, stack, isUpgrade);
  if (error !== undefined) throw new pulumi.RunError(error);
  return fixedSettings;
}

/** Checks once for all components that the program creates before its next `await`. */
function startCheck(guard: Guard, settings: Settings): Promise<FixedSettings> {
  if (guard.next !== undefined) return guard.next;
  guard.next = Promise.resolve().then(() => {
    guard.next = undefined;
    return checkChanges(settings, guard).catch(asGuardRefusal);
  });
  void guardRun(guard.next);
  return guard.next;
}

/**
 * Applies the refusals of the change rules, those of the core and of the platform, before a `guarded` resource changes.
 *
 * @param components the names of the cluster's own
 */
export function guardCluster(
  settings: Settings,
  upgrade: HeldVersions | undefined,
  components: readonly string[] = [],
): Promise<FixedSettings> {
  const guard = guardOf(settings);
  guard.upgrade = upgrade ?? guard.upgrade;
  const composition = compositionOf(settings);
  for (const name of components) composition.components.set(name, "HybridCluster");
  composition.checkAgain = () => void startCheck(guard, settings);
  return startCheck(guard, settings);
}

/**
 * The components guard themselves. After this call, the owner's resources also wait for the result, so a refused
 * run changes nothing, also without a preview.
 *
 * @returns the value of the stack output `fixedSettings`
 */
export function guardChanges(settings: Settings, upgrade?: HeldVersions): Promise<FixedSettings> {
  guardOf(settings).hasAllSections = true;
  const checked = guardCluster(settings, upgrade);
  pulumi.runtime.registerStackTransformation(({ props, opts }) =>
    // A child waits for its parent.
    opts.parent === undefined ? { props, opts: guarded(opts) } : undefined,
  );
  return checked;
}
