import type { EnabledSection } from "../../config/features/feature";
import type { Plan } from "../../config/features/plan";
import { coreNamespaces } from "../../config/planning/installedParts";
import type { CoreSettings } from "../../config/schema";
import { tenantLabel } from "../../config/tenantLabel";
import { requiredLabels } from "./requiredLabels";
import { policyOf } from "./rule";
import type { Admission } from "./schema";

/** The namespaces of Kubernetes, of the core and of the enabled features, without those of tenants. */
function platformNamespaces(enabled: readonly EnabledSection[]): readonly string[] {
  const ofFeatures = enabled.flatMap(({ plan: { namespaces = [], namespaceLabels } = {} }) =>
    namespaces.filter((name) => namespaceLabels?.[name]?.[tenantLabel] === undefined),
  );
  const ofKubernetes = ["kube-system", "kube-public", "kube-node-lease"];
  return [...new Set([...ofKubernetes, ...coreNamespaces, ...ofFeatures])].sort();
}

export function planAdmission(
  own: Admission,
  _core: CoreSettings,
  _requests: unknown,
  enabled: readonly EnabledSection[] = [],
): Plan {
  const platform = platformNamespaces(enabled);
  const rules = own.requiredLabels.length > 0 ? [requiredLabels(own.requiredLabels)] : [];
  return { prerequisites: rules.flatMap((rule) => policyOf(rule, platform)) };
}
