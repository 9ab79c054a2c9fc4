import { backupMark } from "../../backups/model/claimBackups";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { isFromAllowanceManager } from "../../../config/model/storage/allowanceQuota";
import { highestWeight } from "../../../config/names/routeWeight";
import { visitorAddress } from "../../../config/names/visitorHeaders";
import { gatewayName, gatewayNamespace } from "../../../config/model/network/gatewayListeners";
import { siteLabelKey } from "../../../config/names/siteLabel";
import { tenantBackupClass } from "../../../config/names/tenantLabel";
import {
  type AdmissionPolicy,
  admissionPolicy,
  cel,
  type Refusal,
} from "../../../base/kubernetes/admissionPolicy";
import { changesPods, workloadResources, workloadVariables } from "../admission/workloads";
import { parentsCel, priorityClass } from "./defaults";
import { releasedPrefix } from "./releasedVolumes";
import {
  annotationCel,
  isOwnHostnameCel,
  managedLabel,
  reservedPrefix,
  tenantNamespaces,
} from "./requests";

/* The admission policies that close the ways out of a namespace which the role and the quota leave open. */

const refusal = (when: string, text: string): Refusal => ({ when, message: cel(text) });

/** The request is from a person who is no administrator, or from a ServiceAccount of the namespace. */
const isFromTenant = `(!request.userInfo.username.startsWith('system:')
    || request.userInfo.username.startsWith('system:serviceaccount:' + request.namespace + ':'))
  && !authorizer.group('').resource('namespaces').check('patch').allowed()`;

const longestGraceSeconds = 300;

const pods: AdmissionPolicy = {
  name: "pods",
  resources: workloadResources,
  conditions: { changesPods },
  variables: {
    ...workloadVariables,
    isScheduled: "request.kind.kind == 'Pod' && oldObject != null",
    site: annotationCel("site"),
    affinityTerms: ["podAffinity", "podAntiAffinity"]
      .map((kind) => `variables.pod.?affinity.?${kind}`)
      .map(
        (rules) => `${rules}.?requiredDuringSchedulingIgnoredDuringExecution.orValue([])
          + ${rules}.?preferredDuringSchedulingIgnoredDuringExecution.orValue([]).map(t, t.podAffinityTerm)`,
      )
      .join(" + "),
  },
  refusals: [
    refusal(
      "!variables.isScheduled && variables.pod.?nodeName.orValue('') != ''",
      "nodeName: a tenant cannot choose a node. Fix: remove it",
    ),
    {
      when: `!variables.isScheduled && variables.pod.?nodeSelector[?'${siteLabelKey}']
        .orValue(request.kind.kind == 'Pod' ? '' : variables.site) != variables.site`,
      message: `'nodeSelector: expected the site ' + variables.site + '. Fix: remove ${siteLabelKey}'`,
    },
    refusal(
      `!(variables.pod.?priorityClassName.orValue('') in ['', '${priorityClass.metadata.name}'])
        && (variables.pod.priorityClassName != '${tenantBackupClass}' || ${isFromTenant})`,
      "priorityClassName: a tenant cannot choose a priority. Fix: remove it",
    ),
    refusal(
      // The API server adds these two.
      `variables.pod.?tolerations.orValue([]).exists(t, t.?effect.orValue('') != 'NoExecute'
        || !(t.?key.orValue('') in ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable']))`,
      "tolerations: the pods of a tenant cannot run on reserved nodes. Fix: remove them",
    ),
    refusal(
      "variables.affinityTerms.exists(t, has(t.namespaceSelector) || t.?namespaces.orValue([]).exists(n, n != request.namespace))",
      "affinity: a term cannot select the pods of other namespaces. Fix: remove namespaces and namespaceSelector",
    ),
    refusal(
      `variables.pod.?runtimeClassName.orValue('gvisor') != 'gvisor' || has(variables.pod.resourceClaims) || variables.containers.exists(c,
        c.?resources.?limits.orValue({}).exists(name, !(name in ['cpu', 'memory', 'ephemeral-storage'])))`,
      "resources: a tenant gets no GPU and no device. Fix: remove resourceClaims, a runtimeClassName other than gvisor, and all limits but cpu, memory and ephemeral-storage",
    ),
    refusal(
      "variables.pod.?volumes.orValue([]).exists(v, has(v.csi) || has(v.ephemeral))",
      "volumes: a tenant cannot use csi or ephemeral. Fix: use a persistentVolumeClaim, a secret or an emptyDir",
    ),
    refusal(
      `variables.pod.?terminationGracePeriodSeconds.orValue(0) > ${longestGraceSeconds} && ${isFromTenant}`,
      `terminationGracePeriodSeconds: expected at most ${longestGraceSeconds}, because an upgrade waits for the pod. Fix: lower it`,
    ),
  ],
};

/** Labels and annotations that instruct the controllers of the platform. */
const reservedKey = [
  "^([^/]*[.])?(hybrid[.]cluster|cilium[.]io|cert-manager[.]io|external-secrets[.]io|sealedsecrets[.]bitnami[.]com|pulumi[.]com)/",
  "^(external-dns|io[.]cilium|io[.]kubernetes|csi[.])",
  "^(pv|volume|volume[.]beta|volume[.]alpha)[.]kubernetes[.]io/",
].join("|");

/** CEL for the metadata of an object and of its templates. */
const metadataOf = (object: string): string =>
  `[dyn(${object}).?metadata, dyn(${object}).?spec.?template.?metadata, dyn(${object}).?spec.?jobTemplate.?metadata,
    dyn(${object}).?spec.?jobTemplate.?spec.?template.?metadata].map(m, dyn(m.orValue({})))
    + dyn(${object}).?spec.?volumeClaimTemplates.orValue([]).map(t, dyn(t.?metadata.orValue({})))`;

const reservedIn = (metadata: string): string =>
  `${metadata}.map(m, [m.?labels.orValue({}), m.?annotations.orValue({})].map(entries,
    entries.transformList(key, value, key.matches('${reservedKey}') && key != '${backupMark}' && !key.startsWith('${releasedPrefix}'), key + ': ' + value)).flatten()).flatten()`;

const objects: AdmissionPolicy = {
  name: "objects",
  resources: [{ group: "*", resources: ["*"] }],
  operations: ["CREATE", "UPDATE", "DELETE"],
  conditions: {
    // The selector does not exclude cluster-scoped objects.
    isNamespaced: "request.?namespace.orValue('') != ''",
    isFromTenant,
    // Its controller creates a pod of the platform again.
    keepsPod: "request.operation != 'DELETE' || request.kind.kind != 'Pod'",
  },
  variables: {
    target: "dyn(oldObject != null ? oldObject : object).metadata",
    after: `object == null ? [] : ${metadataOf("object")}`,
    before: `object == null || oldObject == null ? [] : ${metadataOf("oldObject")}`,
    reservedAfter: reservedIn("variables.after"),
    reservedBefore: reservedIn("variables.before"),
    changed: `variables.reservedAfter.filter(one, !(one in variables.reservedBefore))
      + variables.reservedBefore.filter(one, !(one in variables.reservedAfter))`,
    finalizers:
      "variables.before.map(m, m.?finalizers.orValue([])).flatten() + ['kubernetes.io/pvc-protection']",
  },
  refusals: [
    refusal(
      `variables.target.?name.orValue('').startsWith('${reservedPrefix}')
        || variables.target.?labels[?'${managedLabel}'].hasValue() && oldObject != null`,
      `name: this object, and each name that begins with ${reservedPrefix}, belongs to the platform. Fix: choose another name`,
    ),
    {
      when: "size(variables.changed) > 0",
      message: `variables.changed[0].split(':')[0] + ': this label or annotation belongs to the platform. Fix: do not set, change or remove it'`,
    },
    refusal(
      "variables.after.exists(m, m.?finalizers.orValue([]).exists(one, !(one in variables.finalizers)))",
      "finalizers: they would block upgrades, and the deletion of the namespace. Fix: remove them",
    ),
  ],
};

const claims: AdmissionPolicy = {
  name: "claims",
  resources: [{ group: "", resources: ["persistentvolumeclaims"] }],
  operations: ["CREATE", "UPDATE"],
  // The test of a backup claims another class.
  conditions: { isNotFromCommand: `!(${isFromAllowanceManager})` },
  variables: { class: annotationCel("storageClass") },
  refusals: [
    {
      when: "oldObject == null && object.spec.?storageClassName.orValue('') != variables.class",
      message: "'storageClassName: expected ' + variables.class + '. Fix: remove it'",
    },
    refusal(
      `oldObject != null && oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'Cluster')
        && object.metadata.?ownerReferences != oldObject.metadata.?ownerReferences && ${isFromTenant}`,
      "ownerReferences: the claim belongs to a database. Fix: do not change them",
    ),
    refusal(
      // Kubernetes sets volumeName later. A tenant could set it too, while the claim is pending.
      `oldObject == null ? has(object.spec.volumeName) || has(object.spec.selector) || has(object.spec.dataSourceRef)
        : object.spec.?volumeName != oldObject.spec.?volumeName && ${isFromTenant}`,
      "volumeName, selector, dataSource: a claim of a tenant gets a new, empty volume. Fix: remove them",
    ),
  ],
};

/** A tenant deletes its own claims, as `helm uninstall` does, but not that of a database. `releasedVolumes.ts` limits what stays. */
const claimDeletions: AdmissionPolicy = {
  name: "volumes",
  resources: claims.resources,
  operations: ["DELETE"],
  conditions: {
    hasVolume:
      "has(oldObject.spec.volumeName) || oldObject.metadata.?annotations[?'volume.kubernetes.io/selected-node'].hasValue()",
    // A tenant can make the garbage collector delete a claim.
    isForTenant: `request.userInfo.username in ['system:kube-controller-manager', 'system:serviceaccount:kube-system:generic-garbage-collector']
      || ${isFromTenant}`,
  },
  refusals: [
    {
      when: "has(oldObject.metadata.ownerReferences) && !has(namespaceObject.metadata.deletionTimestamp)",
      message: `'the claim belongs to another object, so only an administrator can delete it. Fix: use it again, or ask for: kubectl -n '
        + request.namespace + ' delete pvc ' + oldObject.metadata.name`,
    },
    refusal(
      // Nothing could count that volume yet.
      "!has(oldObject.spec.volumeName) && !has(namespaceObject.metadata.deletionTimestamp)",
      "the volume of the claim is being created. Fix: try again when the claim is bound",
    ),
  ],
};

const services: AdmissionPolicy = {
  name: "services",
  resources: [{ group: "", resources: ["services"] }],
  refusals: [
    refusal(
      "object.spec.?type.orValue('') in ['NodePort', 'LoadBalancer']",
      "type: a tenant gets no port of the nodes. Fix: use ClusterIP and an HTTPRoute",
    ),
    refusal(
      "size(object.spec.?externalIPs.orValue([])) > 0",
      "externalIPs: they would take the traffic of others. Fix: remove them, and use an HTTPRoute",
    ),
    refusal(
      `object.spec.?type.orValue('') == 'ExternalName' && ${isFromTenant}`,
      "type: ExternalName could lead the Gateway to any host. Fix: use that host name in the application",
    ),
  ],
};

const secrets: AdmissionPolicy = {
  name: "secrets",
  resources: [{ group: "", resources: ["secrets"] }],
  refusals: [
    refusal(
      "object.?type.orValue('') == 'kubernetes.io/service-account-token'",
      "type: such a token never expires. Fix: remove the Secret; each pod gets its own token",
    ),
  ],
};

const filterTypes = [
  "RequestHeaderModifier",
  "ResponseHeaderModifier",
  "RequestRedirect",
  "URLRewrite",
];

const routes: AdmissionPolicy = {
  name: "routes",
  resources: [{ group: "gateway.networking.k8s.io", resources: ["httproutes"] }],
  conditions: { changesSpec: "oldObject == null || object.spec != oldObject.spec" },
  variables: {
    own: annotationCel("hostnames"),
    rules: "dyn(object.spec).?rules.orValue([])",
    backends: "variables.rules.map(r, r.?backendRefs.orValue([])).flatten()",
    matches: "variables.rules.map(r, r.?matches.orValue([])).flatten()",
    filters: "variables.rules.map(r, r.?filters.orValue([])).flatten()",
    headers: `variables.filters.map(f, [f.?requestHeaderModifier.?set, f.?requestHeaderModifier.?add,
      f.?responseHeaderModifier.?set, f.?responseHeaderModifier.?add].map(list, list.orValue([])).flatten()).flatten()`,
    texts: `variables.headers.map(h, h.value != '${visitorAddress}', h.value) + variables.filters.map(f, [f.?urlRewrite.?path, f.?requestRedirect.?path]
      .map(p, [p.?replaceFullPath.orValue(''), p.?replacePrefixMatch.orValue('')]).flatten()).flatten()`,
  },
  refusals: [
    {
      when: `size(object.spec.?hostnames.orValue([])) == 0 || object.spec.hostnames.exists(name, !(${isOwnHostnameCel("name")}))`,
      message: `variables.own == '' ? 'hostnames: this tenant has none. Fix: ask the owner of the cluster for one'
        : 'hostnames: expected at least one, and only ' + variables.own.replace(',', ', ') + '. Fix: use these'`,
    },
    refusal(
      `object.spec.?parentRefs.orValue([]).exists(p, p.name != '${gatewayName}' || p.?namespace.orValue('') != '${gatewayNamespace}'
        || !(p.?sectionName.orValue('') in ${parentsCel}))`,
      "parentRefs: expected the listeners of the tenant. Fix: remove them; they are filled in",
    ),
    refusal(
      `variables.backends.exists(b, b.?group.orValue('') != '' || b.?kind.orValue('Service') != 'Service'
        || b.?namespace.orValue(request.namespace) != request.namespace || has(b.filters))`,
      "backendRefs: expected Services of this namespace, without filters. Fix: keep only name, port and weight",
    ),
    refusal(
      // Behind a Service of Knative, the host name selects any service of the cluster.
      `variables.filters.exists(f, !(f.type in ${cel(filterTypes)}) || f.?urlRewrite.?hostname.hasValue()
        || (f.?requestHeaderModifier.?remove.orValue([]) + f.?responseHeaderModifier.?remove.orValue([])).exists(name, !name.matches('^[!-9;-~]+$') || name.lowerAscii() == 'host'))
        || variables.headers.exists(h, h.name.lowerAscii() == 'host')`,
      `filters: expected one of ${filterTypes.join(", ")}, which keeps the header Host. Fix: remove the others`,
    ),
    refusal(
      // Envoy rejects the routes of all host names if one of them is invalid, and expands %…% in a value.
      `variables.texts.exists(text, !text.matches('^[ -$&-~]*$')) || variables.matches.exists(m,
        ([m.?path.orValue({})] + m.?headers.orValue([]) + m.?queryParams.orValue([])).exists(one, one.?type.orValue('') == 'RegularExpression'))`,
      "rules: expected no RegularExpression, and values in ASCII without a percent sign. Fix: move this to the application",
    ),
  ],
};

/** Refuses what only the other routes or Services make fatal. Of a stored rule, it only warns. */
const routeTable = (isStored: boolean): AdmissionPolicy => ({
  name: isStored ? "stored-rules" : "new-rules",
  resources: routes.resources,
  ...(isStored && { onlyWarns: true }),
  variables: {
    names: "object.spec.?hostnames.orValue([])",
    // Each rule is new for a new host name.
    stored: `oldObject != null && variables.names.all(name, size(variables.names.filter(n, n == name))
      <= size(oldObject.spec.?hostnames.orValue([]).filter(n, n == name))) ? oldObject.spec.rules : []`,
    rules: `object.spec.rules.filter(r, (r in variables.stored) == ${isStored})`,
    odd: `variables.rules.map(r, r.?backendRefs.orValue([])).flatten().filter(b, b.weight == 0 || b.weight > ${highestWeight})`,
    bytes: `size(variables.names) * object.spec.rules.map(r, size('%s'.format([r.matches]))
      + [1, size(r.matches)].max() * (150 + size('%s'.format([r.?filters.orValue([]) + r.?backendRefs.orValue([])])))).sum()`,
  },
  refusals: [
    {
      // Cilium joins the backends of equal matches, and drops those without a Service. Envoy needs a sum from 1 to 2^32 - 1.
      when: "size(variables.odd) > 0",
      message: `'backendRefs: expected a weight from 1 to ${highestWeight} for ' + variables.odd[0].name + ', got ' + string(variables.odd[0].weight)
        + ', which can stop all host names of the Gateway. Fix: change the weight, or remove the backend'`,
    },
    {
      // Cilium writes the routes of all host names into one object, which etcd limits to 1.5 MiB.
      when: "variables.bytes > 50000 && (size(variables.rules) > 0 || size(object.spec.rules) > size(variables.stored))",
      message: `'rules: expected at most 50000 bytes with a copy for each host name and match, got ' + string(variables.bytes) + '. Fix: use fewer host names, matches or headers'`,
    },
  ],
});

export const guards: readonly PlannedObject[] = [
  pods,
  objects,
  claims,
  claimDeletions,
  services,
  secrets,
  routes,
  routeTable(false),
  routeTable(true),
].flatMap((policy) =>
  admissionPolicy({
    ...policy,
    name: `hybrid-tenant-${policy.name}`,
    namespaceSelector: tenantNamespaces,
  }),
);
