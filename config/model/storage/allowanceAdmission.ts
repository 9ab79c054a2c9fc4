import {
  type AdmissionPolicy,
  admissionPolicy,
  cel,
  isAmong,
} from "../../../base/kubernetes/admissionPolicy";
import type { PlannedObject } from "../../../base/kubernetes/object";
import {
  allowanceLabel,
  allowanceQuotaName,
  isFromAllowanceManager,
  quotaKeys,
  restoreSwitchNamespace,
} from "./allowanceQuota";
import { csiDrivers, hcloudStorageClass } from "./volumeClasses";

/*
 * What makes the quotas of the allowances certain. The API server demands a quota for each class `hcloud-…`. The
 * policies keep others from bringing a quota or a class, and name the key in a refusal.
 */

const key = "hybrid:hetznerVolumes";
const driver = csiDrivers.vps;

/** On the namespace of an application with volumes at Hetzner, which `createApp` can add late. It grants no quota. */
export const appVolumesLabel = "hybrid.cluster/has-hetzner-volumes";

export interface AdmissionPlugin {
  readonly name: string;
  readonly configuration: object;
}

/** Without it, a namespace has no limit while its quota is missing, or has no status yet. */
export const limitedClaimsPlugin = (classes: readonly string[]): AdmissionPlugin => ({
  name: "ResourceQuota",
  configuration: {
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "ResourceQuotaConfiguration",
    limitedResources: [
      {
        resource: "persistentvolumeclaims",
        matchContains: classes.map((storageClass) => quotaKeys(storageClass).storage),
      },
    ],
  },
});

export interface Allowed {
  /** The declared classes of Hetzner's driver. */
  readonly classes: readonly string[];
  /** The `allowanceKey` of each allowance that no application brings. */
  readonly keys: readonly string[];
}

/** The old annotation wins over the field. */
const classOf = (claim: string): string =>
  `${claim}.metadata.?annotations[?'volume.beta.kubernetes.io/storage-class']
    .orValue(${claim}.spec.?storageClassName.orValue(''))`;

const sizeOf = (claim: string): string => `quantity(dyn(${claim}.spec).resources.requests.storage)`;

const hasLabel = (object: string, label: string): string =>
  `${object}.metadata.?labels[?'${label}'].hasValue()`;

const ofClaims = {
  resources: [{ group: "", resources: ["persistentvolumeclaims"] }],
  namespaceSelector: { matchExpressions: [{ key: allowanceLabel, operator: "DoesNotExist" }] },
  conditions: {
    // An existing claim binds, takes labels and loses its finalizer. It can get a default class later.
    asksMore: `oldObject == null || ${classOf("object")} != ${classOf("oldObject")}
      || ${sizeOf("object")}.isGreaterThan(${sizeOf("oldObject")})`,
    isFromOthers: `!(${isFromAllowanceManager})`,
  },
  variables: {
    class: classOf("object"),
    key: `request.namespace + (variables.class == '${hcloudStorageClass}' ? '' : '/' + variables.class)`,
  },
} satisfies Partial<AdmissionPolicy>;

const stateEntry = `'. Fix: add the entry "' + variables.key + '" with count and totalGiB to ${key}, and deploy'`;

const isOfTest = "variables.class.matches('^hybrid-(verify|scratch)-')";

const claims = ({ classes, keys }: Allowed): AdmissionPolicy => ({
  ...ofClaims,
  name: "hybrid-hetzner-claims",
  refusals: [
    {
      when: `${isAmong("variables.class", classes)} && !(${isAmong("variables.key", keys)})
        && !(variables.class == '${hcloudStorageClass}' && ${hasLabel("namespaceObject", appVolumesLabel)})`,
      message: `'the namespace has no allowance of volumes at Hetzner for the class ' + variables.class + ${stateEntry}`,
    },
    {
      // Also while such a class does not exist: the claim would wait for it.
      when: isOfTest,
      message: `'storageClassName: ' + variables.class + ' is reserved for the tests of hybrid. Fix: use another class'`,
    },
  ],
});

const claimClasses = ({ classes }: Allowed): AdmissionPolicy => ({
  ...ofClaims,
  name: "hybrid-hetzner-claim-classes",
  forEach: { apiVersion: "storage.k8s.io/v1", kind: "StorageClass" },
  conditions: {
    isItsClass: `params.provisioner == '${driver}' && params.metadata.name == ${classOf("object")}`,
    ...ofClaims.conditions,
  },
  refusals: [
    {
      // The class is older than the policies. No entry is the fix for that of a test.
      when: `!(${isAmong("variables.class", classes)}) && !${isOfTest}`,
      message: `'the class ' + variables.class + ' creates volumes at Hetzner, and has no allowance' + ${stateEntry}`,
    },
    {
      when: `oldObject == null && params.reclaimPolicy == 'Retain'
        && object.metadata.?ownerReferences.orValue([]).exists(owner, owner.kind == 'Pod')`,
      message: `'the class ' + variables.class + ' retains its volumes, so each pod would leave a paid one behind, '
        + 'outside of ${key}. Fix: replace the ephemeral volume with an emptyDir or a lasting claim'`,
    },
  ],
});

const setsLimits = "(oldObject == null || dyn(object).?spec != dyn(oldObject).?spec)";

/** What would bring volumes without an allowance. A restore brings back such objects of an older cluster. */
const otherGrants = ({ classes }: Allowed): AdmissionPolicy => ({
  name: "hybrid-hetzner-classes",
  resources: [
    { group: "storage.k8s.io", resources: ["storageclasses"] },
    { group: "", resources: ["resourcequotas"] },
  ],
  forEach: { apiVersion: "v1", kind: "Namespace" },
  conditions: {
    isNoRestore: `params.metadata.name == '${restoreSwitchNamespace}' && !${hasLabel("params", allowanceLabel)}`,
    isFromOthers: `!(${isFromAllowanceManager})`,
  },
  variables: { hard: "dyn(object).?spec.?hard.orValue({})" },
  refusals: [
    {
      // A claim can be older than its class, so the policies on claims are not enough.
      when: `request.kind.kind == 'StorageClass' && oldObject == null
        && dyn(object).provisioner == '${driver}' && !(${isAmong("object.metadata.name", classes)})`,
      message: `'the class would create volumes at Hetzner, and has no allowance. Fix: use ${hcloudStorageClass}, or add the entry "<namespace>/'
        + object.metadata.name + '" to ${key}, and deploy'`,
    },
    {
      // The API server takes any quota of a class for the one that it demands.
      when: `request.kind.kind == 'ResourceQuota' && object.metadata.name != '${allowanceQuotaName}' && ${setsLimits}
        && ${cel(classes.map((storageClass) => quotaKeys(storageClass).storage))}
          .exists(name, name in variables.hard && quantity(variables.hard[name]).isGreaterThan(quantity('0')))`,
      message: cel(
        `hard: only ${key} can allow volumes at Hetzner. Fix: move the limit of this class to that key`,
      ),
    },
  ],
});

const quotas: AdmissionPolicy = {
  name: "hybrid-hetzner-quotas",
  resources: [{ group: "", resources: ["resourcequotas", "namespaces"] }],
  operations: ["CREATE", "UPDATE", "DELETE"],
  conditions: { isFromOthers: `!(${isFromAllowanceManager})` },
  variables: {
    isQuota: "request.kind.kind == 'ResourceQuota'",
    isAllowance: `variables.isQuota && (oldObject != null ? oldObject : object).metadata.name == '${allowanceQuotaName}'`,
  },
  refusals: [
    {
      when: `variables.isAllowance && object != null && ${setsLimits}`,
      message: cel(`this quota follows ${key}. Fix: change that key, and deploy`),
    },
    {
      // A deletion has no field manager. Without its quota, a namespace gets no volume.
      when: `variables.isAllowance && object == null && !has(namespaceObject.metadata.deletionTimestamp)
        && !('system:masters' in request.userInfo.?groups.orValue([]))`,
      message: cel(`this quota follows ${key}. Fix: remove the entry there, and deploy`),
    },
    {
      when: `!variables.isQuota && object != null && ${hasLabel("object", allowanceLabel)}
        && (oldObject == null || !${hasLabel("oldObject", allowanceLabel)})`,
      message: cel(
        `labels: ${allowanceLabel} is reserved for a restore. Fix: remove it, and use ${key}`,
      ),
    },
  ],
};

/** Each admission policy, followed by its binding. */
export const allowancePolicies = (allowed: Allowed): readonly PlannedObject[] =>
  [claims(allowed), claimClasses(allowed), otherGrants(allowed), quotas].flatMap(admissionPolicy);
