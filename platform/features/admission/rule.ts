import type { PlannedObject } from "../../../base/kubernetes/object";
import { fieldManager } from "../../../base/kubernetes/fieldManager";
import { tenantLabel } from "../../../config/names/tenantLabel";
import { admissionPolicy, cel, type Resources } from "../../../base/kubernetes/admissionPolicy";
import { allowanceManager } from "../../../config/model/storage/allowanceQuota";
import { nameLabel, type Scope, warningIn } from "./scope";
import { containersOf, isNotFromKubernetes, knativeConditions, podTemplateOf } from "./workloads";

/** The annotation `exempt.hybrid.cluster/<rule>` exempts an object, or a namespace. Its value is the reason. */
export const exemptionPrefix = "exempt.hybrid.cluster/";
/** As for an exemption of the pack. */
const shortestReason = 10;

const exemptionHint = " To accept it, give the object or its namespace";

/** A refusal without its last sentence, which is the same for each rule. */
export const withoutExemptionHint = (message: string): string =>
  message.split(exemptionHint)[0] ?? message;

/** CEL for an object, before or after a request. The parts of a pod are empty for other kinds than workloads. */
export interface Parts {
  readonly object: string;
  readonly spec: string;
  readonly template: string;
  readonly pod: string;
  readonly containers: string;
}

/** A rule that one object can decide. */
export interface Rule {
  readonly name: string;
  readonly resources: readonly Resources[];
  /** CEL for lists of strings: what is wrong with an object. They never contain a credential. */
  findings(parts: Parts): readonly string[];
  readonly fix: string;
  /** It admits an object that exceeds the API server's cost limit for CEL. */
  readonly failsOpen?: true;
}

/** CEL for a list with one finding, or with none. */
export const finding = (when: string, text: string): string => `(${when} ? [${text}] : [])`;

/** CEL for the findings about all elements of a list. Older API servers have no `flatten`. */
export const findingsOf = (list: string, element: string, findings: string): string =>
  String.raw`${list}.map(${element}, (${findings}).join('\n')).join('\n').split('\n').filter(line, line != '')`;

export const inTenantNamespace = `(namespaceObject != null && ${cel(tenantLabel)} in namespaceObject.metadata.?labels.orValue({}))`;

/** CEL: an operator has derived the object from another one. */
export const hasController =
  "object.metadata.?ownerReferences.orValue([]).exists(o, o.?controller.orValue(false))";

/** CEL: the user may create such objects in all namespaces, as the owner and operators may, and no tenant. */
export const hasClusterRights =
  "authorizer.group(request.resource.group).resource(request.resource.resource).check('create').allowed()";

const manager = "dyn(request).?options.?fieldManager.orValue('')";

/**
 * A condition: the request is from neither the command `hybrid` nor the program, whose objects the pack has checked.
 * A client chooses its field manager, so that counts only for a user who could also set an exemption.
 */
export const isNotFromProgram = `!((${manager}.startsWith('pulumi-')
  || ${manager} in ['${fieldManager}', '${allowanceManager}', object.metadata.?annotations[?'pulumi.com/patchFieldManager'].orValue('${fieldManager}')])
  && ${hasClusterRights})`;

/** The variables for one state of the object, and their names. */
function partsOf(source: string, prefix: string): readonly [Parts, Record<string, string>] {
  const parts = {
    object: `dyn(${source})`,
    spec: `variables.${prefix}Spec`,
    template: `variables.${prefix}Template`,
    pod: `variables.${prefix}Pod`,
    containers: `variables.${prefix}Containers`,
  };
  return [
    parts,
    {
      [`${prefix}Spec`]: `dyn(${parts.object}.?spec.orValue({}))`,
      [`${prefix}Template`]: podTemplateOf(source),
      [`${prefix}Pod`]: `dyn(${parts.template}.?spec.orValue({}))`,
      [`${prefix}Containers`]: containersOf(parts.pod),
    },
  ];
}

/**
 * The policy of a rule. It refuses only what a request adds, so an older object can still be changed. A warning names
 * the older violations too: they would stop the object's recreation. `trial.ts` empties the variable `known` for that.
 */
export function policyOf(rule: Rule, { platform, warned }: Scope): readonly PlannedObject[] {
  const key = `${exemptionPrefix}${rule.name}`;
  const reasonOf = (object: string): string =>
    `(${object} == null ? '' : ${object}.metadata.?annotations[?${cel(key)}].orValue(''))`;
  const hasReason = (object: string): string =>
    `${reasonOf(object)}.trim().size() >= ${shortestReason}`;
  const [after, variablesAfter] = partsOf("object", "new");
  const [before, variablesBefore] = partsOf("oldObject", "old");
  const exempt = `${exemptionHint} the annotation ${key} with a reason of at least ${shortestReason} characters.`;
  const isWarned = `request.?namespace.orValue('') in ${cel(warned)}`;
  const ifWarned = (expression: string): string => (warned.length > 0 ? expression : "");
  const notEnforced = " This namespace only warns: see reservedNamespaces in hybrid:admission.";
  const objects = admissionPolicy({
    name: `hybrid-${rule.name}`,
    resources: rule.resources,
    namespaceSelector: {
      matchExpressions: [{ key: nameLabel, operator: "NotIn", values: platform }],
    },
    ...(rule.failsOpen && { failsOpen: true }),
    conditions: {
      "not-kubernetes": isNotFromKubernetes,
      "not-program": isNotFromProgram,
      ...knativeConditions(platform),
    },
    variables: {
      ...variablesAfter,
      ...variablesBefore,
      isTenant: `${inTenantNamespace} && !${hasClusterRights}`,
      isExempt: `${hasReason("namespaceObject")}
        || (${hasReason("object")} || ${hasController}) && !variables.isTenant`,
      found: rule.findings(after).join(" + "),
      known: `oldObject == null${ifWarned(` || ${isWarned}`)} ? [] : ${rule.findings(before).join(" + ")}`,
      added: "variables.found.filter(one, !(one in variables.known))",
      text: "variables.added.join(', ')",
    },
    refusals: [
      {
        when: `!(${reasonOf("object")} in ['', ${reasonOf("oldObject")}]) && variables.isTenant`,
        message: cel(
          `metadata.annotations: only the owner of the cluster can set ${key}. Fix: remove it, or ask the owner.`,
        ),
      },
      {
        when: "variables.added.size() > 0 && !variables.isExempt",
        // The API server drops a message of more than 5 KiB, and has no `authorizer` here.
        message: `(variables.text.size() > 900 ? variables.text.substring(0, 900) : variables.text) + ${cel(`. Fix: ${rule.fix}`)}
          + (${inTenantNamespace} ? '' : ${cel(exempt)})${ifWarned(` + (${isWarned} ? ${cel(notEnforced)} : '')`)}`,
      },
    ],
  });
  return warned.length > 0 ? warningIn(warned, objects) : objects;
}
