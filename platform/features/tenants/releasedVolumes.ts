import type { PlannedObject } from "../../../base/kubernetes/object";
import { admissionPolicy } from "../../../base/kubernetes/admissionPolicy";
import { add, mutation } from "./mutation";
import { annotationCel, tenantNamespaces } from "./requests";

/*
 * The classes retain the volume of a deleted claim, and no quota counts it. So a tenant with too many of them gets no
 * new claim. A policy sees one volume at a time: one notes each on the new claim, and another adds them up.
 */

export const releasedPrefix = "released.hybrid.cluster/";
const mostVolumes = 5;
const claims = "persistentvolumeclaims";

const note = `params.?status.?phase.orValue('') != 'Released' || params.spec.?claimRef.?namespace.orValue('') != request.namespace ? []
  : (has(object.metadata.annotations) ? [] : [${add("'/metadata/annotations'", "{}")}])
  + [${add(`'/metadata/annotations/' + jsonpatch.escapeKey('${releasedPrefix}' + params.metadata.uid)`, "params.spec.capacity.storage")}]`;

export const releasedVolumes: readonly PlannedObject[] = [
  ...mutation("released-volumes", ["", claims], ["CREATE"], note, "PersistentVolume"),
  ...admissionPolicy({
    name: "hybrid-tenant-released-volumes",
    resources: [{ group: "", resources: [claims] }],
    operations: ["CREATE"],
    namespaceSelector: tenantNamespaces,
    conditions: {
      isNotFromOwner: "!authorizer.group('').resource('namespaces').check('patch').allowed()",
    },
    variables: {
      quota: annotationCel("storage"),
      // A tenant can add such notes, also with a negative size.
      sizes: `object.metadata.?annotations.orValue({}).transformList(key, value, key.startsWith('${releasedPrefix}'),
        quantity(value).asApproximateFloat()).filter(bytes, bytes > 0.0)`,
    },
    refusals: [
      {
        when: `size(variables.sizes) > ${mostVolumes}
          || variables.quota != '' && (variables.sizes + [0.0]).sum() > quantity(variables.quota).asApproximateFloat()`,
        message: `'the volumes of deleted claims are more than ${mostVolumes}, or larger than ' + variables.quota
          + '. Fix: ask the owner of the cluster to delete them; "hybrid doctor" lists them'`,
      },
    ],
  }),
];
