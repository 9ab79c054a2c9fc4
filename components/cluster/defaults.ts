// @lazyImports
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { textFix } from "../../config/problems/fix";
import { gatewayApiChart } from "../../config/base/kubernetes/gatewayApiChart";
import { generatorContract } from "../../config/model/nodes/talosLibrary";
import { hasAccountAt, hasSite } from "../../config/model/nodes/topology";
import { parsePath } from "../../config/problems/problem";
import { guarded, guardRun, refuse } from "../../config/problems/refusal";
import { hasEngine, isInline, ofRun } from "../../config/base/pulumi/run";
import { keyName, warn } from "../../config/problems/wording";
import type { Settings } from "../../config/sections/settings";
import type {
  BackupSecretKey,
  SecretKey,
  VaultSecretKey,
} from "../../config/base/secrets/coreSecrets";
import {
  type ClusterSettings,
  isValidated,
  throwProblems,
  validatedSettings,
} from "../../config/settingsInCode";
import { namespace } from "../../config/file/stackKeys";
import { upgradeVariable } from "../../config/base/pulumi/repairRun";
import { type HeldVersions, parseHeldVersions } from "../../config/deployed/state/upgradeRun";
import { valueAtPath } from "../../config/base/values";
import { declarationsOf } from "../routing/declarations";
import { guardAppData } from "../apps/guard";
import { authUrnOf } from "../deletions/findings";
import { guardCluster, guardedComponents } from "../guards/changeGuard";
import { mapInput } from "../kubernetes/inputs";
import { annotateObjects } from "../kubernetes/transformations";
import { PersistentAuth } from "./persistentAuth";
import { withHelmValues } from "../helm/charts";
import { providerAt } from "../machines/vendorProviders";
import { BackupFolder } from "../protection/folder";
import { rejectOtherArguments, requireArguments } from "../run/arguments";

type Key = SecretKey | BackupSecretKey | VaultSecretKey | "dnsToken";

/** By their keys in a stack file. One that is absent comes from `hybrid:<key>` of the stack's configuration. */
export type ClusterSecrets = Readonly<Partial<Record<Key, pulumi.Input<string> | undefined>>>;

/** The arguments of HybridCluster. */
export interface HybridClusterInputs {
  /** As in a stack file, or the result of `loadConfig()`. They are plain values, and no Outputs. */
  readonly settings: ClusterSettings | Settings;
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

function secretIfSet(given: ClusterSecrets, key: Key): pulumi.Output<string> | undefined {
  const value = given[key];
  return value === undefined ? new pulumi.Config(namespace).getSecret(key) : pulumi.secret(value);
}

/** @throws ConfigError that lists the missing ones */
export function secretsFrom<Wanted extends Key>(
  given: ClusterSecrets,
  keys: readonly Wanted[],
): Readonly<Record<Wanted, pulumi.Output<string>>> {
  const entries = keys.map((key) => [key, secretIfSet(given, key)] as const);
  throwProblems(
    entries
      .filter(([, value]) => value === undefined)
      .map(([key]) => ({
        path: key,
        label: `secrets.${key}`,
        message: "is missing, expected a secret",
        ...textFix(
          `pass it to HybridCluster, or run: pulumi config set --secret hybrid:${key} (docs/pulumi/components.md#secrets)`,
        ),
      })),
  );
  return Object.fromEntries(entries) as Record<Wanted, pulumi.Output<string>>;
}

/** The names that this run has claimed, each after its kind. */
const taken = ofRun(() => new Set<string>());

const claims = {
  cluster: { label: "settings.cluster.name", fix: "give each cluster its own name" },
  node: { label: "settings.nodes", fix: "give the nodes of each cluster their own names" },
  provider: { label: "providers", fix: "give each further cluster its own, in this option" },
};

/** The names of nodes and of default providers do not contain that of their cluster, and can no longer change. */
export function claimNames(kind: keyof typeof claims, names: readonly string[]): void {
  const { label, fix } = claims[kind];
  const repeated = names.filter((name) => taken().has(`${kind} ${name}`));
  if (repeated.length > 0) {
    const message = `expected a new ${kind}, got ${repeated.join(", ")}, which this program already has`;
    throwProblems([{ path: label, label, message, ...textFix(fix) }]);
  }
  for (const name of names) taken().add(`${kind} ${name}`);
}

const vendors = [
  { site: "vps", vendor: "hcloud", key: "hcloudToken" },
  { site: "home", vendor: "proxmoxve", key: "proxmoxApiToken" },
] as const;

type Vendor = (typeof vendors)[number];

/** The sections that HybridCluster leaves to another component. */
const componentsBySection = [
  ["dns.zones[0]", "GaleraDns"],
  ["dns.provider", "ProviderDns"],
  ["inference.hostname", "GpuInference"],
  ["vault", "Vault"],
  ["apps[0]", "App"],
  ["appBackups", "App"],
  ["sharedStorage", "App"],
  ["shares", "App"],
  ["smtp", "App"],
  ["cluster.etcd.snapshots", "EtcdSnapshots"],
  ["backup", "EtcdSnapshots"],
] as const;

async function warnOfUnreadSections(written: object, settings: Settings): Promise<void> {
  // The wait lets the program create its other components.
  const created = new Set(guardedComponents(await Promise.resolve(settings)));
  const { namespaces, accepted } = declarationsOf(settings);
  // A program that calls `guardApps` serves these sections also without an application.
  if (namespaces.size > 0 || accepted !== undefined) created.add("App");
  for (const [section, component] of componentsBySection) {
    const isWritten = valueAtPath(written, parsePath(section)) !== undefined;
    if (!isWritten || created.has(component)) continue;
    await warn(
      `${keyName(section.replace("[0]", ""))}: has no full effect, because the program creates no ${component}. Fix: create it (docs/pulumi/components.md#arguments)`,
    );
  }
}

/** The options of a component that stands beside a cluster, or is one. */
export function componentOptions(
  opts: pulumi.ComponentResourceOptions | undefined,
  helmValues: Settings["helmValues"],
): pulumi.ComponentResourceOptions {
  const transformations: pulumi.ResourceTransformation[] = [];
  // An owner's component in an inline program is older than the transformations of the stack.
  if (opts?.parent) transformations.push(annotateObjects);
  transformations.push(withHelmValues(helmValues));
  return guarded(pulumi.mergeOptions({ transformations }, opts));
}

function defaultChart(): string {
  // Mocks read no chart. The plugins of an inline program run in the directory of its workspace.
  if (!hasEngine()) return "gateway-api-crds";
  return isInline() ? path.resolve(gatewayApiChart()) : gatewayApiChart();
}

/** The default `auth` has the parent of its cluster, and follows its aliases. */
function authOptions({ parent, aliases = [] }: pulumi.ResourceOptions): pulumi.ResourceOptions {
  const own = aliases.map((input) =>
    mapInput<string | pulumi.Alias, string | pulumi.Alias>(input, (alias) => {
      if (typeof alias === "string") return authUrnOf(alias);
      const { name, type: _type, ...place } = alias;
      return name === undefined ? place : { ...place, name: pulumi.interpolate`${name}-auth` };
    }),
  );
  return parent
    ? { parent, aliases: [...own, { parent: pulumi.rootStackResource }] }
    : { aliases: own };
}

/** It is no child of the cluster: a recreated cluster needs the same keys. */
function createDefaultAuth(
  name: string,
  settings: Settings,
  secrets: ClusterSecrets,
  clusterOpts: pulumi.ResourceOptions,
  afterChecks: pulumi.ResourceOptions,
): PersistentAuth {
  return new PersistentAuth(
    `${name}-auth`,
    {
      talosVersion: generatorContract,
      sealingCertificate: secretIfSet(secrets, "sealingCertificate") ?? "",
      sealingPrivateKey: secretIfSet(secrets, "sealingPrivateKey") ?? "",
      unsealKeyCount: settings.vault.unseal.keyNumber,
      keyNumbers: settings.keyNumbers,
    },
    { ...authOptions(clusterOpts), ...afterChecks },
  );
}

/** The SDK's types omit this method of a provider. */
interface Packaged {
  readonly getPackage: () => string;
}

const providersIn = (opts: pulumi.ComponentResourceOptions): pulumi.ProviderResource[] =>
  [opts.provider ?? [], Object.values(opts.providers ?? {})].flat();

/** The vendors of the nodes for which neither the options nor the parent have a provider. */
function vendorsWithoutProvider(
  settings: Settings,
  opts: pulumi.ComponentResourceOptions,
): readonly Vendor[] {
  const isGiven = (vendor: string): boolean =>
    providersIn(opts).some((provider) => (provider as unknown as Packaged).getPackage() === vendor);
  const isInherited = (vendor: string): boolean =>
    opts.parent?.getProvider(`${vendor}:index:Any`) !== undefined;
  return vendors.filter(
    ({ site, vendor }) => hasAccountAt(settings, site) && !isGiven(vendor) && !isInherited(vendor),
  );
}

function withProviders(
  opts: pulumi.ComponentResourceOptions,
  created: readonly pulumi.ProviderResource[],
): pulumi.ComponentResourceOptions {
  if (created.length === 0) return opts;
  const { provider: _provider, ...others } = opts;
  return { ...others, providers: [...providersIn(opts), ...created] };
}

/** The tokens for the providers that the cluster creates, and for the CSI driver of Hetzner. */
function requiredTokens(
  secrets: ClusterSecrets,
  settings: Settings,
  withoutProvider: readonly Vendor[],
) {
  const keys: (Vendor["key"] | "hcloudCsiToken")[] = withoutProvider.map(({ key }) => key);
  if (hasSite(settings, "vps")) keys.push("hcloudCsiToken");
  return secretsFrom(secrets, keys);
}

function warnOfArguments(
  inputs: HybridClusterInputs,
  settings: Settings,
  upgrade: HeldVersions | undefined,
): void {
  const isInCode = !isValidated(inputs.settings);
  // Validated settings have these sections, whether the owner wrote them or not.
  const written = isInCode
    ? inputs.settings
    : { ...settings, vault: undefined, appBackups: undefined };
  void warnOfUnreadSections(written, settings);
  if (isInCode && upgrade !== undefined) {
    void warn("upgrade: is set, so workers change all at once. Fix: remove it after the upgrade");
  }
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
  readonly opts: pulumi.ComponentResourceOptions;
}

/** Checks the arguments, starts the guards, and creates what the owner has not, with the URNs of `hybridStack()`. */
export function completeCluster(
  name: string,
  inputs: HybridClusterInputs,
  opts: pulumi.ComponentResourceOptions = {},
): CompletedCluster {
  // The checks, before any resource exists.
  requireArguments("HybridCluster", inputs, ["settings"]);
  rejectOtherArguments("HybridCluster", inputs, argumentNames);
  const { secrets = {} } = inputs;
  const settings = validatedSettings(inputs.settings);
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
  void guardCluster(settings, upgrade, [name, `${name}-auth`]);
  void guardRun(guardAppData(settings));
  const [backupFolder, afterChecks] = upgrade
    ? [undefined, {}]
    : guardFolder(name, inputs, settings);
  warnOfArguments(inputs, settings, upgrade);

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
    opts: componentOptions(ownOpts, settings.helmValues),
  };
}
