import { tenantLabel } from "../../../config/names/tenantLabel";
import { coreNamespaces, usedCoreNamespaces } from "../../../config/model/cluster/installedParts";
import type { EnabledSection } from "../../plans/feature";
import type { PlannedObject } from "../../../base/kubernetes/object";
import type { CoreSettings } from "../../../config/sections/settings";
import { gatekeeper } from "./chart";
import type { Admission } from "./schema";

/** The namespaces in which admission refuses nothing. */
export interface Scope {
  /** It checks nothing in these. */
  readonly platform: readonly string[];
  /** It only warns in these. */
  readonly warned: readonly string[];
}

export const nameLabel = "kubernetes.io/metadata.name";

/** The end of the name of each binding that warns. */
const warningSuffix = "-warn";

/** The namespaces that Kubernetes, the core and the enabled features use, without those of tenants. */
export function platformNamespaces(
  own: Admission,
  core: CoreSettings,
  enabled: readonly EnabledSection[],
): readonly string[] {
  const ofFeatures = enabled.flatMap(({ plan: { namespaces = [], namespaceLabels } = {} }) =>
    namespaces.filter((name) => namespaceLabels?.[name]?.[tenantLabel] === undefined),
  );
  const ofGatekeeper = own.gatekeeper ? [gatekeeper.namespace] : [];
  return [...new Set([...usedCoreNamespaces(core), ...ofGatekeeper, ...ofFeatures])].sort();
}

/** The reserved namespaces that the platform does not use. */
export const unusedNamespaces = (platform: readonly string[]): readonly string[] =>
  [...new Set([...coreNamespaces, gatekeeper.namespace])]
    .filter((name) => !platform.includes(name))
    .sort();

const everyRequest = { apiVersions: ["*"], operations: ["*"] };

/** A selector of namespaces also matches each object that has none, such as a StorageClass. */
const namespacesAndTheirObjects = [
  { ...everyRequest, apiGroups: ["*"], resources: ["*"], scope: "Namespaced" },
  { ...everyRequest, apiGroups: [""], resources: ["namespaces"] },
];

/**
 * Lets a policy only warn in some namespaces. The bindings come first: otherwise the updated policy would refuse
 * there until its binding has changed too.
 *
 * @param objects a policy and its binding
 */
export function warningIn(
  namespaces: readonly string[],
  objects: readonly PlannedObject[],
): readonly PlannedObject[] {
  const selecting = (operator: "In" | "NotIn") => ({
    namespaceSelector: { matchExpressions: [{ key: nameLabel, operator, values: namespaces }] },
  });
  const split = (binding: PlannedObject): readonly PlannedObject[] => {
    const { metadata } = binding;
    const spec = binding["spec"] as object;
    return [
      { ...binding, spec: { ...spec, matchResources: selecting("NotIn") } },
      {
        ...binding,
        metadata: { ...metadata, name: `${metadata.name}${warningSuffix}` },
        spec: {
          ...spec,
          validationActions: ["Warn"],
          matchResources: { ...selecting("In"), resourceRules: namespacesAndTheirObjects },
        },
      },
    ];
  };
  const isBinding = ({ kind }: PlannedObject): boolean => kind.endsWith("Binding");
  return [
    ...objects.filter(isBinding).flatMap(split),
    ...objects.filter((object) => !isBinding(object)),
  ];
}
