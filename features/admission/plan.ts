import type { EnabledSection } from "../../config/model/features/feature";
import type { Plan } from "../../config/model/features/plan";
import { coreNamespaces } from "../../config/model/cluster/installedParts";
import type { CoreSettings } from "../../config/sections/settings";
import { tenantLabel } from "../../config/base/kubernetes/tenantLabel";
import { gatekeeper } from "./chart";
import { planGatekeeper } from "./gatekeeper";
import { requiredLabels } from "./requiredLabels";
import { policyOf } from "./rule";
import { mirroredRules } from "./mirrored";
import type { Admission } from "./schema";

/** The namespaces of Kubernetes, of the core and of the enabled features, without those of tenants. */
function platformNamespaces(enabled: readonly EnabledSection[]): readonly string[] {
  const ofFeatures = enabled.flatMap(({ plan: { namespaces = [], namespaceLabels } = {} }) =>
    namespaces.filter((name) => namespaceLabels?.[name]?.[tenantLabel] === undefined),
  );
  const ofKubernetes = ["kube-system", "kube-public", "kube-node-lease"];
  return [
    ...new Set([...ofKubernetes, ...coreNamespaces, gatekeeper.namespace, ...ofFeatures]),
  ].sort();
}

export function planAdmission(
  own: Admission,
  core: CoreSettings,
  _requests: unknown,
  enabled: readonly EnabledSection[] = [],
): Plan {
  const platform = platformNamespaces(enabled);
  const { requiredLabels: labels } = own;
  const hasTenants = enabled.some(({ key }) => key === "tenants");
  const rules = [
    ...mirroredRules(core),
    ...(labels.length > 0 ? [requiredLabels(labels, hasTenants)] : []),
  ];
  return {
    precedesApps: true,
    prerequisites: rules.flatMap((rule) => policyOf(rule, platform)),
    ...(own.gatekeeper && planGatekeeper(core, platform)),
  };
}
