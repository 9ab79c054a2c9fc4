import { boundPolicy, type LabelSelector, type PlannedObject } from "./object";

/** Resources of one API group, in every version. */
export interface Resources {
  /** "" is the core group. */
  readonly group: string;
  /** Plural names. A subresource, such as `pods/ephemeralcontainers`, matches only if it is listed. */
  readonly resources: readonly string[];
}

/** A condition under which the API server refuses a request. */
export interface Refusal {
  /** CEL. */
  readonly when: string;
  /** CEL for `<what is wrong>. Fix: <change>`, on one line. It cannot use `authorizer`. `cel()` quotes a fixed text. */
  readonly message: string;
}

/** A ValidatingAdmissionPolicy. */
export interface AdmissionPolicy {
  /** Of the policy and of its binding. */
  readonly name: string;
  readonly resources: readonly Resources[];
  /** Default: CREATE and UPDATE. */
  readonly operations?: readonly ("CREATE" | "UPDATE" | "DELETE" | "CONNECT")[];
  /** Default: all namespaces. */
  readonly namespaceSelector?: LabelSelector;
  /** A cluster-scoped kind. The policy runs once for each of its objects, which is `params`. */
  readonly forEach?: { readonly apiVersion: string; readonly kind: string };
  /** CEL by name. The policy ignores a request unless all hold. They cannot read variables or `namespaceObject`. */
  readonly conditions?: Readonly<Record<string, string>>;
  /** CEL by name. A variable can read those before it. */
  readonly variables?: Readonly<Record<string, string>>;
  /** An error in an expression admits the request. Default: it refuses it. */
  readonly failsOpen?: true;
  /** It admits the request, and returns each refusal that holds as a warning. */
  readonly onlyWarns?: true;
  /** The API server reports the first that holds. */
  readonly refusals: readonly Refusal[];
}

type Literal = string | number | boolean | readonly Literal[] | { readonly [key: string]: Literal };

/** A value as a CEL literal. The elements of a list, and the values of a map, must have one type. */
export const cel = (value: Literal): string => JSON.stringify(value);

const oneLine = (expression: string): string => expression.replaceAll(/\s*\n\s*/g, " ");

/** As the API has variables and match conditions. */
export const namedExpressions = (
  expressions: Readonly<Record<string, string>>,
): readonly { name: string; expression: string }[] =>
  Object.entries(expressions).map(([name, text]) => ({ name, expression: oneLine(text) }));

/** The policy, and the binding that enforces it. */
export function admissionPolicy(policy: AdmissionPolicy): readonly PlannedObject[] {
  const {
    name,
    operations = ["CREATE", "UPDATE"],
    namespaceSelector,
    conditions,
    variables,
  } = policy;
  // Kubernetes exempts admission policies from admission. Flux neither applies nor prunes an object with this.
  const metadata = { name, annotations: { "kustomize.toolkit.fluxcd.io/reconcile": "disabled" } };
  const resourceRules = policy.resources.map(({ group, resources }) => ({
    apiGroups: [group],
    apiVersions: ["*"],
    resources,
    operations,
  }));
  const binding = {
    validationActions: [policy.onlyWarns ? "Warn" : "Deny"],
    ...(policy.forEach && { paramRef: { selector: {}, parameterNotFoundAction: "Allow" } }),
  };
  return boundPolicy("ValidatingAdmissionPolicy", metadata, binding, {
    failurePolicy: policy.failsOpen ? "Ignore" : "Fail",
    ...(policy.forEach && { paramKind: policy.forEach }),
    matchConstraints: { resourceRules, ...(namespaceSelector && { namespaceSelector }) },
    ...(conditions && { matchConditions: namedExpressions(conditions) }),
    ...(variables && { variables: namedExpressions(variables) }),
    validations: policy.refusals.map(({ when, message }) => ({
      expression: `!(${oneLine(when)})`,
      messageExpression: oneLine(message),
      // Flux takes `Invalid` for a change of an immutable field.
      reason: "Forbidden",
    })),
  });
}

/** CEL that tests whether an expression is one of some texts. */
export const isAmong = (expression: string, texts: readonly string[]): string =>
  texts.length === 0 ? "false" : `${expression} in ${cel(texts)}`;
