import type { PlannedObject } from "../../../base/kubernetes/object";
import { admissionPolicy, cel } from "../../../base/kubernetes/admissionPolicy";
import { annotationCel, isOwnHostnameCel, tenantLabel } from "../tenants/requests";
import { namespace } from "./chart";
import { group, type Kind, pluralOf } from "./kinds/kind";

/** With a tenant's name and a dot, it fits the name of a bucket. */
const namePattern = "^[a-z]([a-z0-9-]{0,28}[a-z0-9])?$";

/** CEL: the labels and annotations that instruct Crossplane or its function. */
const instructions = (object: string): string =>
  `[${object}.metadata.?labels.orValue({}), ${object}.metadata.?annotations.orValue({})].map(entries,
    entries.transformList(key, value, key.matches('^([^/]*[.])?crossplane[.]io/'), key + ': ' + value)).flatten()`;

/** Keeps the objects of tenants to their own host names, and to the fields of our schemas. */
export const guard = (kinds: readonly Kind[]): readonly PlannedObject[] =>
  admissionPolicy({
    name: "hybrid-self-service",
    resources: [{ group, resources: kinds.map(pluralOf) }],
    conditions: {
      isNotFromCrossplane: `request.userInfo.username != 'system:serviceaccount:${namespace}:crossplane'`,
      isNotDeleted: "!has(object.metadata.deletionTimestamp)",
    },
    variables: {
      spec: "dyn(object.spec)",
      before: `oldObject == null ? [] : ${instructions("oldObject")}`,
      own: annotationCel("hostnames"),
    },
    refusals: [
      {
        when: `!namespaceObject.metadata.?labels[?'${tenantLabel}'].hasValue()`,
        message: cel(
          "namespace: expected that of a tenant. Fix: for an application of the stack file, use its keys database, bucket and login",
        ),
      },
      {
        when: `!object.metadata.name.matches('${namePattern}')`,
        message: `"name: expected 1 to 30 lower-case letters, digits and '-', a letter first, got " + object.metadata.name + ". Fix: choose another"`,
      },
      {
        when: `has(variables.spec.hostname) && !(${isOwnHostnameCel("string(variables.spec.hostname)")})`,
        message: `variables.own == '' ? 'spec.hostname: this tenant has none. Fix: ask the owner of the cluster for one'
          : 'spec.hostname: expected ' + variables.own.replace(',', ' or ') + ', got ' + string(variables.spec.hostname) + '. Fix: use one of these'`,
      },
      {
        // Crossplane would read and delete the objects in `resourceRefs` with its own rights. A paused object blocks deletions.
        when: `${instructions("object")}.exists(one, !(one in variables.before))
          || has(variables.spec.crossplane) && variables.spec.crossplane.exists(key, key != 'compositionUpdatePolicy'
            && (oldObject == null || variables.spec.crossplane[?key] != dyn(oldObject.spec).?crossplane[?key]))
          || variables.spec.?crossplane.?compositionUpdatePolicy.orValue('Automatic') != 'Automatic'`,
        message: cel(
          "spec.crossplane, and labels and annotations of crossplane.io: they belong to the platform. Fix: remove them",
        ),
      },
    ],
  });
