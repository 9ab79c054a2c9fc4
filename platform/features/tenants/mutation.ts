import { boundPolicy, type PlannedObject } from "../../../base/kubernetes/object";
import { tenantNamespaces } from "./requests";

/** CEL for a patch. Both arguments are CEL. */
export const add = (pointer: string, value: string): string =>
  `JSONPatch{op: 'add', path: ${pointer}, value: ${value}}`;

/**
 * A MutatingAdmissionPolicy for the namespaces of tenants, and its binding.
 *
 * @param forEach a kind of the core group. The policy runs once for each of its objects, which is `params`
 */
export function mutation(
  noun: string,
  [group, resource]: readonly [string, string],
  operations: readonly string[],
  patches: string,
  forEach?: string,
): readonly PlannedObject[] {
  const name = `hybrid-tenant-${noun}`;
  const metadata = { name, annotations: { "kustomize.toolkit.fluxcd.io/reconcile": "disabled" } };
  const rule = { apiGroups: [group], apiVersions: ["v1"], resources: [resource], operations };
  const spec = {
    failurePolicy: "Fail",
    reinvocationPolicy: "Never",
    ...(forEach !== undefined && { paramKind: { apiVersion: "v1", kind: forEach } }),
    matchConstraints: { namespaceSelector: tenantNamespaces, resourceRules: [rule] },
    mutations: [
      { patchType: "JSONPatch", jsonPatch: { expression: patches.replaceAll(/\s+/g, " ") } },
    ],
  };
  const binding =
    forEach === undefined ? {} : { paramRef: { selector: {}, parameterNotFoundAction: "Allow" } };
  return boundPolicy("MutatingAdmissionPolicy", metadata, binding, spec);
}
