import type { PlannedObject } from "../../../../base/kubernetes/object";
import { namespaceOf, type RoleRule, type TenantRequest } from "../../tenants/requests";
import { templating } from "../packages";

/** kubectl resolves `bucket` and `database` to the first group by alphabet, so not to that of Flux or an operator. */
export const group = "hybrid.cluster";

/** A kind that tenants write. */
export interface Kind {
  readonly kind: string;
  /** The schema of `spec`, without its type. */
  readonly spec: object;
  /** The most objects of one tenant. */
  readonly most: number;
  /** Lines of a Go template: actions, and the results of `composed`. */
  readonly template: readonly string[];
  /** The kinds that the template composes, besides those that Crossplane may write already. */
  readonly composes: readonly Omit<RoleRule, "verbs">[];
  readonly tenants?: Omit<TenantRequest, "rules">;
}

export const pluralOf = ({ kind }: Kind): string => `${kind.toLowerCase()}s`;

/** In a template: the name of the tenant's object. The schema and `guard.ts` keep special characters out of all values. */
export const name = "{{ $name }}";

/** Go reads text between backticks, which JSON does not escape. */
export const literal = (text: string): string => `\`${text}\``;

/** In a template: the status of a condition of a composed resource. */
export const condition = (id: string, type: string): string =>
  `(getResourceCondition ${literal(type)} (get $observed ${literal(id)} | default dict)).Status`;

/**
 * A resource in the namespace of the tenant.
 *
 * @param ready `True`, or an action
 */
export const composed = (id: string, object: PlannedObject, ready = "True"): string =>
  `---\n${JSON.stringify({
    ...object,
    metadata: {
      ...object.metadata,
      annotations: {
        ...object.metadata.annotations,
        "gotemplating.fn.crossplane.io/composition-resource-name": id,
        "gotemplating.fn.crossplane.io/ready": ready,
      },
    },
  })}`;

/** A Secret for `envFrom`. The values are pipelines that give Base64. */
export const composedSecret = (prefix: string, values: Readonly<Record<string, string>>): string =>
  composed("secret", {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: `${prefix}-${name}` },
    data: Object.fromEntries(
      Object.entries(values).map(([key, expression]) => [key, `{{ ${expression} }}`]),
    ),
  });

/** Lines that apply once another Secret exists. `$source` has its data. */
export const withSecret = (
  secret: { readonly namespace: string; readonly matchName: string },
  ...lines: readonly string[]
): readonly string[] => [
  `---\n${JSON.stringify({
    apiVersion: "meta.gotemplating.fn.crossplane.io/v1alpha1",
    kind: "ExtraResources",
    requirements: { source: { apiVersion: "v1", kind: "Secret", ...secret } },
  })}`,
  "{{- range getExtraResources . `source` }}{{ $source := .resource.data }}",
  ...lines,
  "{{- end }}",
];

export const hostnameSchema = (description: string) => ({
  type: "string",
  description,
  maxLength: 253,
  pattern: String.raw`^([a-z0-9]([a-z0-9-]*[a-z0-9])?\.)+[a-z][a-z0-9-]*[a-z0-9]$`,
});

const variables = [
  "{{- $name := .observed.composite.resource.metadata.name }}",
  "{{- $namespace := .observed.composite.resource.metadata.namespace }}",
  `{{- $tenant := trimPrefix ${literal(namespaceOf(""))} $namespace }}`,
  "{{- $spec := .observed.composite.resource.spec }}",
  "{{- $observed := .observed.resources | default dict }}",
];

/** The composition, and then the definition that enforces it. */
export function kindObjects(ownKind: Kind): readonly PlannedObject[] {
  const { kind } = ownKind;
  const plural = pluralOf(ownKind);
  const fullName = `${plural}.${group}`;
  const input = {
    apiVersion: "gotemplating.fn.crossplane.io/v1beta1",
    kind: "GoTemplate",
    source: "Inline",
    inline: { template: [...variables, ...ownKind.template].join("\n") },
  };
  const openAPIV3Schema = {
    type: "object",
    properties: { spec: { type: "object", ...ownKind.spec } },
  };
  return [
    {
      apiVersion: "apiextensions.crossplane.io/v1",
      kind: "Composition",
      metadata: { name: fullName },
      spec: {
        compositeTypeRef: { apiVersion: `${group}/v1`, kind },
        mode: "Pipeline",
        pipeline: [{ step: "render", functionRef: { name: templating.name }, input }],
      },
    },
    {
      apiVersion: "apiextensions.crossplane.io/v2",
      kind: "CompositeResourceDefinition",
      metadata: { name: fullName, annotations: { "pulumi.com/waitFor": "condition=Established" } },
      spec: {
        group,
        scope: "Namespaced",
        names: { kind, plural },
        enforcedCompositionRef: { name: fullName },
        versions: [{ name: "v1", served: true, referenceable: true, schema: { openAPIV3Schema } }],
      },
    },
  ];
}
