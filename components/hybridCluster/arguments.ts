// @lazyImports
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { hasEngine, isInline } from "../../base/pulumi/run";
import type { FixedSettings } from "../../config/deployed/changes/fixedSettings";
import { lateValues, throwProblems } from "../../config/problems/inCode";
import { handOver } from "../../config/run/handOver";
import { settingsOfRun } from "../../config/writtenArguments";
import { compositionOf } from "../shared/run/composition";
import { guardWithWorkers } from "../talosNode/workerChecks";
import { type HeldVersions, parseHeldVersions } from "../../config/deployed/state/upgradeRun";
import { guardRun, refuse } from "../../config/problems/refusal";
import { gatewayApiChart } from "../../config/run/gatewayApiChart";
import { upgradeVariable } from "../../config/run/repairRun";
import type { Settings } from "../../config/sections/settings";
import { type ClusterSettings, validatedSettings, isValidated } from "../../config/settingsInCode";
import { transformKubernetesResources } from "../shared/kubernetes/transformations";
import { declarationsOf } from "../shared/routing/declarations";
import { rejectOtherArguments, requireArguments } from "../shared/run/arguments";
import { requireCheckpoints } from "../shared/run/checkpoints";
import { claimNames } from "../shared/run/claimedNames";
import { requireMigratedState } from "../shared/run/migration";
import { warnOfOldEngine } from "../shared/run/oldEngine";
import { loadPlatform, validationOf } from "../shared/run/platform";
import { providerAt } from "../talosNode/machines/vendorProviders";
import { createDefaultAuth } from "./defaultAuth";
import { guardDeletions } from "./deletions/guard";
import { guardCluster } from "./guards/changeGuard";
import { componentOptions } from "./options";
import { PersistentAuth } from "./persistentAuth";
import { BackupFolder } from "./protection/folder";
import { requiredTokens, vendorsWithoutProvider, withProviders } from "./providers";
import { type ClusterSecrets, secretIfSet } from "./secrets";
import { warnOfArguments, requirePlatform } from "./unreadSections";

/** The arguments of HybridCluster. */
export interface HybridClusterInputs {
  /** As in a stack file, or the result of `loadConfig()`. They are plain values, and no Outputs. */
  readonly settings: ClusterSettings;
  /** Tokens and keys. Each can be an Output. Default: those of the stack's configuration. */
  readonly secrets?: ClusterSecrets | undefined;
  /** Default: a `PersistentAuth` named `<name>-auth` beside the cluster. */
  readonly auth?: PersistentAuth | undefined;
  /** Directory of the chart with the CRDs of the Gateway API. Default: that of `hybrid tools`. */
  readonly gatewayApiChart?: string | undefined;
  /**
   * Whether to create the shared Gateway; default: true. False if the program calls `sharedGateway` later, after
   * the DNS that its certificates need.
   */
  readonly hasGateway?: boolean | undefined;
  /** Allows new versions on running nodes, except for the parts that it holds back. `hybrid upgrade` sets it. */
  readonly upgrade?: HeldVersions | undefined;
}

const argumentNames: readonly (keyof HybridClusterInputs)[] = [
  "settings",
  "secrets",
  "auth",
  "gatewayApiChart",
  "hasGateway",
  "upgrade",
];

function defaultChart(): string {
  // Mocks read no chart. The plugins of an inline program run in the directory of its workspace.
  if (!hasEngine()) return "gateway-api-crds";
  return isInline() ? path.resolve(gatewayApiChart()) : gatewayApiChart();
}

/** Guards the data of the applications that the program creates before its next `await`. */
async function guardCreatedApps(settings: Settings): Promise<void> {
  const { namespaces } = await Promise.resolve(declarationsOf(settings));
  if (namespaces.size > 0) await loadPlatform().guardAppData(settings);
}

/** Starts the check of the backups' folder. @returns also the options of a resource that waits for it */
function guardFolder(
  name: string,
  { auth, secrets = {} }: HybridClusterInputs,
  settings: Settings,
): readonly [BackupFolder | undefined, pulumi.ResourceOptions] {
  const key = {
    backupAccessKeyId: secretIfSet(secrets, "backupAccessKeyId"),
    backupSecretKey: secretIfSet(secrets, "backupSecretKey"),
  };
  const authName = auth ? pulumi.resourceName(auth) : `${name}-auth`;
  const folder = BackupFolder.open(settings, key, [name, authName]);
  if (folder === undefined) return [undefined, {}];
  // A key in the arguments can come from a resource of the owner, which must then not wait for the check.
  const isArgument = (secrets.backupAccessKeyId ?? secrets.backupSecretKey) !== undefined;
  const passed = isArgument ? folder.checked.catch(refuse) : guardRun(folder.checked);
  return [folder, { dependsOn: passed.then<pulumi.Resource[]>(() => []) }];
}

/** What a cluster is created from: its arguments with their defaults. */
export interface CompletedCluster {
  readonly settings: Settings;
  readonly auth: PersistentAuth;
  /** Token of the Hetzner project in which the CSI driver creates volumes. Set with a VPS. */
  readonly hcloudCsiToken: pulumi.Output<string> | undefined;
  readonly gatewayApiChart: string;
  readonly upgrade: HeldVersions | undefined;
  /** Set if this run checks and marks the folder of the backups itself. */
  readonly backupFolder: BackupFolder | undefined;
  /** The output of that name. Rejects if the guard refuses the settings. */
  readonly fixedSettings: Promise<FixedSettings>;
  readonly opts: pulumi.ComponentResourceOptions;
}

/** Hands the settings over to a command that asks for them, and takes those that the lab has rewritten. */
function settingsToValidate(
  name: string,
  given: HybridClusterInputs["settings"],
): HybridClusterInputs["settings"] {
  if (!isValidated(given)) throwProblems(lateValues(given, ["settings"]));
  handOver()?.clusters.push({ name, settings: JSON.parse(JSON.stringify(given)) });
  return settingsOfRun(given) as HybridClusterInputs["settings"];
}

/** Checks the arguments, starts the guards, and creates what the owner has not, with the URNs of `hybridStack()`. */
export function completeCluster(
  name: string,
  inputs: HybridClusterInputs,
  opts: pulumi.ComponentResourceOptions = {},
): CompletedCluster {
  prepareRun();

  // The checks, before any resource exists.
  requireArguments("HybridCluster", inputs, ["settings"]);
  rejectOtherArguments("HybridCluster", inputs, argumentNames);
  const { secrets = {} } = inputs;
  const written = settingsToValidate(name, inputs.settings);
  const settings = validatedSettings(written, validationOf(written));
  const nodeNames = settings.nodes.map((node) => node.name);
  const withoutProvider = vendorsWithoutProvider(settings, opts);
  const providerNames = withoutProvider.map(({ vendor }) => vendor);
  claimNames("cluster", [settings.cluster.name]);
  claimNames("node", nodeNames);
  claimNames("provider", providerNames);
  const tokens = requiredTokens(secrets, settings, withoutProvider);
  const chart = inputs.gatewayApiChart ?? defaultChart();
  const upgrade = inputs.upgrade ?? parseHeldVersions(process.env[upgradeVariable]);

  // The guards, for which the resources wait.
  if (!isValidated(written)) {
    compositionOf(settings).written = written;
    // A command that asks for the settings checks them with all workers.
    if (handOver() === undefined) guardWithWorkers(settings);
  }
  const fixedSettings = guardCluster(settings, upgrade, [name, `${name}-auth`]);
  void guardRun(guardCreatedApps(settings));
  void guardRun(requirePlatform(settings));
  const [backupFolder, afterChecks] = upgrade
    ? [undefined, {}]
    : guardFolder(name, inputs, settings);
  warnOfArguments(inputs.settings, settings, inputs.upgrade);

  // The resources beside the cluster.
  const providers = withoutProvider.map(({ site }) => providerAt(site, settings, tokens));
  const auth = inputs.auth ?? createDefaultAuth(name, settings, secrets, opts, afterChecks);
  const ownOpts = pulumi.mergeOptions(withProviders(opts, providers), afterChecks);

  return {
    settings,
    auth,
    hcloudCsiToken: tokens.hcloudCsiToken,
    gatewayApiChart: chart,
    upgrade,
    backupFolder,
    fixedSettings,
    opts: componentOptions(ownOpts, settings.helmValues),
  };
}

/** Checks the engine, and starts what all clusters of a run share. */
function prepareRun(): void {
  requireCheckpoints();
  // An inline program of the Automation API imports HybridCluster before its stack exists.
  transformKubernetesResources();
  guardDeletions();
  requireMigratedState();
  warnOfOldEngine();
}
