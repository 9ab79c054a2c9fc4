import * as pulumi from "@pulumi/pulumi";
import type { Policies, PolicyPackConfig } from "@pulumi/policy";
import { AnalyzerService } from "@pulumi/pulumi/proto/analyzer_grpc_pb";
import { cleanForm } from "../../config/cleanForm";
import { portText, publicPortsOf } from "../../config/planning/appPorts";
import { policySchema } from "../../config/policySettings";
import { settingsSchema } from "../../config/schema";
import { parseSection } from "../../config/stackText";
import { clusterPorts } from "../read/firewalls";
import { shortKeys } from "./stackFileLine";
import { formerRules, noteUnknownRules } from "./unknownSettings";
import { elementReaders, valueAt } from "../../config/values";

type RuleSettings = Record<string, unknown>;
type Section = Readonly<Record<string, unknown>>;

const isPositiveInteger = (value: unknown): value is number =>
  Number.isInteger(value) && Number(value) > 0;

/**
 * Settings of the rules from the configuration of the stack. A section with errors is skipped: the
 * program reports them.
 *
 * @param config the engine's configuration by whole key, each section as JSON text
 */
export function rulesConfiguration(config: Readonly<Record<string, string>>): PolicyPackConfig {
  const settings: Record<string, RuleSettings> = {};
  const set = (rule: string, values: RuleSettings): void => {
    settings[rule] = { ...settings[rule], ...values };
  };

  const section = (name: keyof typeof settingsSchema.shape): unknown =>
    cleanForm(settingsSchema.shape[name], parseSection(config[`hybrid:${name}`]));

  const network = settingsSchema.shape.network.safeParse(section("network")).data;
  if (network !== undefined) {
    const apps = settingsSchema.shape.apps.safeParse(section("apps")).data ?? [];
    const published = [...network.publishedPorts, ...publicPortsOf(apps)].map(portText);
    const publicPorts = [...clusterPorts, ...published];
    const { adminCidrs } = network;
    set("open-ports-are-allowlisted", { publicPorts, adminCidrs });
  }

  const apiKeySeconds = valueAt(section("vault"), "refresh", "apiKeySeconds");
  if (isPositiveInteger(apiKeySeconds))
    set("external-secrets-are-refreshed-as-agreed", { apiKeySeconds });
  const localSizes = elementReaders(section("nodes"))
    .map((read) => valueAt(read(), "localPathGiB"))
    .filter(isPositiveInteger);
  if (localSizes.length > 0)
    set("claims-per-site-are-bounded", { nodeGib: Math.min(...localSizes) });
  const policy = policySchema.safeParse(section("policy") ?? {}).data;
  if (policy === undefined) return settings;
  for (const [rule, values] of Object.entries(policy.rules)) {
    set(rule, typeof values === "string" ? { enforcementLevel: values } : values);
  }
  for (const { key, rule, setting } of shortKeys) {
    const [first, second] = key.split(".") as [keyof typeof policy, string | undefined];
    const value: unknown =
      second === undefined ? policy[first] : (policy[first] as Section | undefined)?.[second];
    if (value !== undefined) set(rule, { [setting]: value });
  }
  for (const { rule, ...exemption } of policy.exemptions) {
    const exemptions = (settings[rule]?.["exemptions"] ?? []) as readonly unknown[];
    set(rule, { exemptions: [...exemptions, exemption] });
  }
  return settings;
}

/**
 * The configuration of the stack, as the initial settings of the pack. Settings of a
 * `--policy-pack-config` override them. Pulumi's own language host gives the configuration to the
 * process. Otherwise the engine sends it before it asks for the settings, and the object is filled then.
 */
export function stackConfiguration(rules: Policies): PolicyPackConfig {
  // The engine rejects settings for a name that has no enforcement level.
  const initial: PolicyPackConfig = Object.fromEntries(
    formerRules.map((name) => [name, "disabled"]),
  );
  const apply = (config: Readonly<Record<string, string>>, stack: string): void => {
    const settings = rulesConfiguration(config);
    noteUnknownRules(settings, rules, stack);
    for (const { name, enforcementLevel = "mandatory" } of rules) {
      const own = settings[name];
      // Settings without a level would make the rule advisory.
      if (typeof own === "object") initial[name] = { enforcementLevel, ...own };
    }
  };
  apply(pulumi.runtime.allConfig(), pulumi.getStack());
  const method = AnalyzerService.configureStack;
  const deserialize = method.requestDeserialize;
  method.requestDeserialize = (bytes) => {
    const request = deserialize(bytes);
    apply(Object.fromEntries(request.getConfigMap().toArray()), request.getStack());
    return request;
  };
  return initial;
}
