import { registryLogin } from "../../../catalog/registry";
import type { PartialSettings } from "../../../config/checks/common/check";
import { secretsOf } from "./secrets";
import { knownAppsOf } from "./resolved";
import { resolveValidEntries } from "./validEntries";

const generatedKeys: readonly string[] = [registryLogin.passwordKey, registryLogin.hashKey];

/** Keys below `apps:` of the secrets that applications and features read from the configuration of the stack. */
export function storedSecretKeys(settings: PartialSettings): readonly string[] {
  const ofApps = (knownAppsOf(settings) ?? resolveValidEntries(settings)).flatMap(({ app }) => [
    ...secretsOf(app).flatMap(({ source }) => ("config" in source ? [source.config] : [])),
    ...(app.pullSecret === undefined ? [] : [app.pullSecret.config]),
  ]);
  const ofFeatures = (settings.features ?? []).flatMap(({ plan }) => plan.storedSecrets ?? []);
  return [...new Set([...ofApps, ...ofFeatures])].filter((key) => !generatedKeys.includes(key));
}
