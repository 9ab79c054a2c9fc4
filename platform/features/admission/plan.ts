import type { EnabledSection } from "../../plans/feature";
import type { Plan } from "../../../config/model/plans/plan";
import type { CoreSettings } from "../../../config/sections/settings";
import { planGatekeeper } from "./gatekeeper";
import { requiredLabels } from "./requiredLabels";
import { policyOf } from "./rule";
import { mirroredRules } from "./mirrored";
import type { Admission } from "./schema";
import { platformNamespaces, type Scope, unusedNamespaces } from "./scope";

export function planAdmission(
  own: Admission,
  core: CoreSettings,
  _requests: unknown,
  enabled: readonly EnabledSection[] = [],
): Plan {
  const { requiredLabels: labels, reservedNamespaces } = own;
  const hasTenants = enabled.some(({ key }) => key === "tenants");
  const rules = [
    ...mirroredRules(core),
    ...(labels.length > 0 ? [requiredLabels(labels, hasTenants)] : []),
  ];
  const planFor = (scope: Scope): Plan => ({
    prerequisites: rules.flatMap((rule) => policyOf(rule, scope)),
    ...(own.gatekeeper && planGatekeeper(core, scope)),
  });
  const platform = platformNamespaces(own, core, enabled);
  const enforcing = { platform, warned: [] };
  const warning = { platform, warned: unusedNamespaces(platform) };
  return {
    precedesApps: true,
    precedesServices: true,
    ...planFor(reservedNamespaces === "warn" ? warning : enforcing),
    ...(reservedNamespaces === "enforce" && { beforeEnforcement: planFor(warning) }),
  };
}
