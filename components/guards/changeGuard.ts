import * as pulumi from "@pulumi/pulumi";
import { completeAppsOf } from "../../config/checks/common/appEntries";
import { ConfigError, formatProblem } from "../../config/problems/configError";
import { checkedFixedSettings } from "../../config/deployed/changes/deployedStack";
import { textAt } from "../../config/base/json";
import { volumeProblems } from "../../config/deployed/apps/changes";
import { clusterResources } from "../../config/deployed/state/clusterResources";
import type { DeployedNode } from "../../config/deployed/state/nodes";
import { deployedStackOf } from "../../config/deployed/changes/deployedSettings";
import type { FixedSettings } from "../../config/deployed/changes/fixedSettings";
import { listedDeployedNodes } from "../../config/deployed/changes/shapeChanges";
import { asGuardRefusal, guarded, guardRun } from "../../config/problems/refusal";
import { isInCode, warn } from "../../config/problems/wording";
import { replacedNode } from "../../config/base/pulumi/replaceRun";
import type { Settings } from "../../config/sections/settings";
import { deployedResources } from "../../config/base/pulumi/stackState";
import type { HeldVersions } from "../../config/deployed/state/upgradeRun";
import { appsInState } from "../apps/deployedApps";
import { backupKeyProblems } from "../backup/keyRotation";
import { rejectDriverChange } from "../deletions/csiDriver";
import { clusterCount, ofCluster } from "../run/ofCluster";
import { versionChange } from "../talos/versions";
import { rejectLeavingMembers } from "./leavingMembers";
import { rejectDuringDestruction } from "./unfinishedDestruction";
import { rejectDuringRestore } from "./unfinishedRestore";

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

/** What the components of one cluster have told its guard. */
interface Guard {
  cluster?: { readonly settings: Settings; readonly upgrade: HeldVersions | undefined };
  /** The program has called `guardChanges`. */
  hasAllSections?: true;
  /** The class of each component, by its name. */
  readonly components: Map<string, string>;
  /** The check that has not started yet. */
  next?: Promise<FixedSettings> | undefined;
}

const guardOf = ofCluster((): Guard => ({ components: new Map() }));

/** The class of the component that deploys a section. */
const componentsBySection: Readonly<Record<string, string>> = {
  vault: "Vault",
  dns: "GaleraDns",
  inference: "GpuInference",
};

async function checkChanges(
  settings: Settings,
  { cluster, components, hasAllSections }: Guard,
): Promise<FixedSettings> {
  const [stack, all] = [pulumi.getStack(), await deployedResources()];
  const isJudged = (section: string): boolean =>
    hasAllSections === true ||
    [...components.values()].includes(componentsBySection[section] ?? "");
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
  const known = Object.entries(read.fixedSettings).filter(([key]) => {
    const section = /^(vault(?=\.(flavor|storage))|dns|inference)/.exec(key)?.[0];
    return section === undefined || isJudged(section);
  });
  const deployed = { ...read, fixedSettings: Object.fromEntries(known) };
  const fixedSettings = await checkedFixedSettings(settings, { resources, stack: deployed });
  if (replacedNode() !== undefined) return fixedSettings;
  // `guardApps` prints the details, but may hold back only the applications.
  const paths = volumeProblems(appsInState(resources), completeAppsOf(settings), settings).map(
    ({ path }) => `hybrid:${path}`,
  );
  if (paths.length > 0) {
    throw new pulumi.RunError(`${paths.join(", ")}: refused, so this run changes no resource`);
  }
  for (const problem of backupKeyProblems(settings, resources)) {
    if (!problem.isWarning) throw new ConfigError([problem], stack);
    await warn(formatProblem(problem, stack));
  }
  await rejectLeavingMembers(settings, listedDeployedNodes(deployed), resources, stack);
  if (isJudged("vault")) await rejectDriverChange(settings, resources);
  const isUpgrade = cluster?.upgrade !== undefined;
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
 * Applies the refusals of `config/sections/changeRules.ts` before a `guarded` resource changes.
 *
 * @param components the names of the cluster's own
 */
export function guardCluster(
  settings: Settings,
  upgrade: HeldVersions | undefined,
  components: readonly string[] = [],
): Promise<FixedSettings> {
  const guard = guardOf(settings);
  guard.cluster = { settings, upgrade: upgrade ?? guard.cluster?.upgrade };
  for (const name of components) guard.components.set(name, "HybridCluster");
  return startCheck(guard, settings);
}

/** Lets the guard of a cluster judge the section of one of its components. */
export function guardComponent(
  { type, name }: Readonly<Record<"type" | "name", string>>,
  settings: Settings,
): void {
  const guard = guardOf(settings);
  guard.components.set(name, type);
  if (guard.cluster !== undefined) void startCheck(guard, guard.cluster.settings);
}

/** The classes of the components that a cluster has so far. */
export const guardedComponents = (settings: Settings): readonly string[] => [
  ...guardOf(settings).components.values(),
];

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
