import type { Policies, PolicyPackConfig } from "@pulumi/policy";
import { type ProgramFacts, programKey } from "../../config/file/programFacts";
import { withFeatureKeys } from "../../platform/apps/model/featureKeys";
import { appsIn } from "../../platform/apps/model/resolved";
import { cleanForm } from "../../config/sections/values/cleanForm";
import { validParts } from "../../config/sections/values/validParts";
import { type PatchedField, patchedFields } from "../../config/model/nodes/ownedFields";
import { enabledFeatures } from "../../platform/plans/enabled";
import type { Features } from "../../platform/plans/feature";
import { stackSchemaOf } from "../../platform/settings/schema";
import { portText, publicPortsOf } from "../../config/model/network/ports";
import { findingNames } from "../../config/problems/findingNames";
import { policySchema } from "../../config/sections/policy";
import { parseSection, fullKey } from "../../config/file/configKeys";
import { withoutRemovedKeys } from "../../migrations/stackFile/removedKeys";
import { clusterPorts } from "../read/firewalls";
import { type DeclaredFeature, declaredFeature } from "./enabledFeatures";
import { shortKeys } from "./stackFileLine";
import { topologySettings } from "./topologySettings";
import { noteUnknownRules } from "./unknownSettings";
import { elementReaders, valueAt } from "../../base/values";

/** The engine's configuration by whole key, each section as JSON text. */
export type Config = Readonly<Record<string, string>>;
type RuleSettings = Record<string, unknown>;
type Section = Readonly<Record<string, unknown>>;

const isPositiveInteger = (value: unknown): value is number =>
  Number.isInteger(value) && Number(value) > 0;

/** The sections of the stack, with the keys that ready-made applications bring. */
function sectionsOf(config: Config, features?: Features): Section {
  const keys = Object.keys(stackSchemaOf(features).sections.shape);
  const sections = keys.map((key) => [key, parseSection(config[`hybrid:${key}`])] as const);
  return withFeatureKeys(withoutRemovedKeys(Object.fromEntries(sections)).sections, features);
}

export const defaultVolumeCap = 3;

/**
 * Two rules can count the volumes at Hetzner. A `vpsVolumes` at or above the cap moves to `hetzner-volumes-are-capped`,
 * so that one setting allows the volumes. A lower one stays a limit of `claims-per-site-are-bounded`.
 */
function moveVolumeLimit(settings: Record<string, RuleSettings>): void {
  const { vpsVolumes, ...bounded } = settings["claims-per-site-are-bounded"] ?? {};
  const capped = settings["hetzner-volumes-are-capped"] ?? {};
  const reachesCap = Number(vpsVolumes) >= Number(capped["maximumVolumes"] ?? defaultVolumeCap);
  const hasOwnLevel = "enforcementLevel" in bounded || "enforcementLevel" in capped;
  if (!reachesCap || hasOwnLevel) return;
  settings["claims-per-site-are-bounded"] = bounded;
  settings["hetzner-volumes-are-capped"] = { maximumVolumes: vpsVolumes, ...capped };
}

/**
 * Settings of the rules from the configuration of the stack. A section with errors is skipped: the
 * program reports them.
 */
export function rulesConfiguration(config: Config, features?: Features): PolicyPackConfig {
  const { shape } = stackSchemaOf(features).core;
  const settings: Record<string, RuleSettings> = {};
  const set = (rule: string, values: RuleSettings): void => {
    settings[rule] = { ...settings[rule], ...values };
  };

  const written = sectionsOf(config, features);
  const section = (name: keyof typeof shape): unknown => cleanForm(shape[name], written[name]);

  const nodes = shape.nodes.safeParse(section("nodes")).data;
  const network = shape.network.safeParse(section("network")).data;
  // A cluster without a VPS needs no such section.
  if (network !== undefined && (config["hybrid:network"] ?? nodes) !== undefined) {
    const entries = shape.apps.safeParse(section("apps")).data ?? [];
    const apps = appsIn({ apps: entries });
    const ofFeatures = Object.entries(features ?? {}).flatMap(([key, feature]) => {
      if (feature.publishedPorts === undefined || features === undefined) return [];
      const own =
        written[key] === undefined ? undefined : declaredFeatures(config, features).get(key)?.own;
      return own === undefined ? [] : feature.publishedPorts(own);
    });
    const published = [...network.publishedPorts, ...publicPortsOf(apps), ...ofFeatures].map(
      portText,
    );
    const publicPorts = [...clusterPorts, ...published];
    const { adminCidrs, kubernetesCidrs } = network;
    set("open-ports-are-allowlisted", { publicPorts, adminCidrs });
    if (kubernetesCidrs.length > 0) set("open-ports-are-allowlisted", { kubernetesCidrs });
  }

  if (nodes !== undefined) {
    const cluster = shape.cluster.safeParse(section("cluster")).data;
    const gateway = shape.gateway.safeParse(section("gateway")).data;
    for (const [rule, values] of Object.entries(topologySettings({ nodes, cluster, gateway })))
      set(rule, values);
    const ltsDrivers = nodes.flatMap((node) =>
      valueAt(node, "gpu", "driverBranch") === "lts" ? node.name : [],
    );
    if (ltsDrivers.length > 0) set("schematics-fit-their-nodes", { ltsDrivers });
    const ownSchematics = nodes.flatMap((node) => ("extensions" in node ? node.name : []));
    if (ownSchematics.length > 0) set("schematics-fit-their-nodes", { ownSchematics });
  }

  const apiKeySeconds = valueAt(section("vault"), "refresh", "apiKeySeconds");
  if (isPositiveInteger(apiKeySeconds))
    set("external-secrets-are-refreshed-as-agreed", { apiKeySeconds });
  const localSizes = elementReaders(section("nodes"))
    .map((read) => valueAt(read(), "localPathGiB"))
    .filter(isPositiveInteger);
  if (localSizes.length > 0)
    set("claims-per-site-are-bounded", { nodeGib: Math.min(...localSizes) });
  const directory = valueAt(section("certificates"), "acme", "directory");
  if (typeof directory === "string")
    set("certificates-come-from-one-authority", { directories: [directory.trim()] });
  const policy = policySchema.safeParse(section("policy") ?? {}).data;
  if (policy === undefined) return settings;
  for (const [rule, values] of Object.entries(policy.rules)) {
    set(rule, typeof values === "string" ? { enforcementLevel: values } : values);
  }
  moveVolumeLimit(settings);
  for (const { key, rule, setting } of shortKeys) {
    const [first, second] = key.split(".") as [keyof typeof policy, string | undefined];
    const value: unknown =
      second === undefined ? policy[first] : (policy[first] as Section | undefined)?.[second];
    if (value !== undefined) set(rule, { [setting]: value });
  }
  for (const { rule, ...exemption } of policy.exemptions) {
    // The program applies the exemptions of its own checks.
    if (findingNames.some((name) => name === rule)) continue;
    const exemptions = (settings[rule]?.["exemptions"] ?? []) as readonly unknown[];
    set(rule, { exemptions: [...exemptions, exemption] });
  }
  return settings;
}

export function patchedFieldsIn(config: Config, features: Features): readonly PatchedField[] {
  if (config["hybrid:talosPatches"] === undefined) return [];
  const { core } = stackSchemaOf(features);
  return patchedFields(validParts(core, sectionsOf(config, features)));
}

/** What the features declare that the configuration of a stack enables, by key. */
export function declaredFeatures(
  config: Config,
  features: Features,
): ReadonlyMap<string, DeclaredFeature> {
  const { sections } = stackSchemaOf(features);
  const written = Object.fromEntries(
    ["apps", ...Object.keys(features)].map((key) => [key, parseSection(config[`hybrid:${key}`])]),
  );
  return new Map(
    enabledFeatures(cleanForm(sections, written) as Section, features).map((enabled) => {
      const own = enabled.feature.schema.safeParse(enabled.written).data;
      return [enabled.key, declaredFeature(enabled.feature, own)];
    }),
  );
}

/** The lab has the settings of a program in its configuration. The pack takes them from the cluster, as in a deployment. */
export function asDeployed(config: Config): Config {
  const { sections = [] } = (parseSection(config[programKey]) ?? {}) as Partial<ProgramFacts>;
  const keys = sections.map(fullKey);
  return Object.fromEntries(Object.entries(config).filter(([key]) => !keys.includes(key)));
}

/** The initial settings of the pack. Settings of a `--policy-pack-config` override them. */
export function initialSettings(
  rules: Policies,
  config: Config,
  stack: string,
  features: Features,
): PolicyPackConfig {
  const initial: PolicyPackConfig = {};
  const settings = rulesConfiguration(config, features);
  noteUnknownRules(settings, rules, stack, features);
  for (const { name, enforcementLevel = "mandatory" } of rules) {
    const own = settings[name];
    // Settings without a level would make the rule advisory.
    if (typeof own === "object") initial[name] = { enforcementLevel, ...own };
  }
  return initial;
}
