import { charts } from "../../../catalog";
import { boundPolicy, kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { flux } from "./chart";
import { tenantAccount } from "./requests";

/** The name of the role, the admission policy and its binding. */
export const guardName = "hybrid-gitops";

/** The controllers that apply the repository. These are their ServiceAccounts and their field managers. */
const appliers = ["kustomize-controller", "helm-controller"];
const users = appliers.map((name) => `system:serviceaccount:${flux.namespace}:${name}`);
const releases = [...Object.values(charts), flux].map(
  (chart) => `${chart.namespace}/${chart.release}`,
);
const list = (texts: readonly string[]): string => JSON.stringify(texts);

const variables = {
  group: "request.resource.group",
  kind: "request.kind.kind",
  ns: "request.?namespace.orValue('')",
  target: "oldObject != null ? oldObject : object",
  subject: `variables.kind + ' ' + (variables.ns == '' || variables.kind == 'Namespace' ? '' : variables.ns + '/')
    + variables.target.metadata.?name.orValue('')`,
  managers:
    "oldObject == null ? [] : oldObject.metadata.?managedFields.orValue([]).map(f, f.?manager.orValue(''))",
  // The provider's Helm releases, CRDs and patches have managers such as `pulumi-resource-kubernetes`.
  isManaged: "variables.managers.exists(m, m == 'hybrid' || m.startsWith('pulumi-'))",
  // Admission removes the field managers from `namespaceObject`. The repository shares Flux's namespace.
  inProgramNamespace: `variables.ns == 'kube-system' || variables.ns != '${flux.namespace}' && namespaceObject != null
    && 'pulumi.com/patchFieldManager' in namespaceObject.metadata.?annotations.orValue({})`,
  isApplier: `variables.group + '/' + variables.kind in
    ['kustomize.toolkit.fluxcd.io/Kustomization', 'helm.toolkit.fluxcd.io/HelmRelease']`,
  // A controller adds its finalizer. An apply of the repository would add labels.
  isFinalizing: `variables.isApplier && request.operation == 'UPDATE'
    && object.spec == oldObject.spec && object.metadata.?labels == oldObject.metadata.?labels`,
  labels: "variables.target.metadata.?labels.orValue({})",
  release: `variables.kind == 'Secret' && variables.labels[?'owner'].orValue('') == 'helm'
    ? variables.labels[?'name'].orValue('') : ''`,
};

const owner = "the Pulumi program hybrid";

/** The first condition that holds refuses a request. Each message follows the name of the object. */
const refusals = [
  {
    when: `(variables.group == 'cilium.io' && !(variables.kind in ['CiliumNetworkPolicy', 'CiliumCIDRGroup']))
      || (variables.kind == 'CustomResourceDefinition' && variables.target.spec.group == 'cilium.io')
      || (variables.group.endsWith('.toolkit.fluxcd.io') && object != null && (
        variables.kind == 'HelmRelease' && object.spec.?chart.?spec.?chart.orValue('') == 'cilium'
        || variables.kind == 'HelmChart' && object.spec.?chart.orValue('') == 'cilium'
        || variables.kind == 'OCIRepository' && object.spec.?url.orValue('').endsWith('/cilium')))`,
    message: `changes Cilium, which belongs to ${owner}. Fix: remove it from the repository, and use hybrid:helmValues.cilium in the stack file, or custom/`,
  },
  {
    when: `!variables.isFinalizing && (variables.isManaged
      || variables.inProgramNamespace && oldObject != null && !variables.managers.exists(m, m in ${list(appliers)}))
      || (variables.inProgramNamespace || variables.ns == '${flux.namespace}')
        && variables.ns + '/' + variables.release in ${list(releases)}`,
    message: `belongs to ${owner}. Fix: remove it from the repository, and change it in the stack file (hybrid:helmValues for a chart) or in custom/`,
  },
  {
    when: `variables.inProgramNamespace && request.operation == 'CREATE'
      && variables.kind in ['NetworkPolicy', 'CiliumNetworkPolicy', 'ResourceQuota', 'LimitRange']`,
    message: `would restrict the pods of a namespace that belongs to ${owner}. Fix: move it to a namespace of the repository, or to custom/`,
  },
  {
    when: `variables.isApplier && object != null && !variables.isFinalizing
      && (has(object.spec.kubeConfig) || !(object.spec.?serviceAccountName.orValue('') in ['', '${tenantAccount}']))`,
    message: `would act as another user, who could change the objects of ${owner}. Fix: remove kubeConfig and serviceAccountName, or name the ServiceAccount ${tenantAccount}`,
  },
];

const oneLine = (expression: string): string => expression.replaceAll(/\s+/g, " ");
const everything = { apiGroups: ["*"], resources: ["*"] };
/** Kubernetes exempts admission policies from admission. Flux neither applies nor prunes an object with this. */
const metadata = {
  name: guardName,
  annotations: { "kustomize.toolkit.fluxcd.io/reconcile": "disabled" },
};

/**
 * The role of Flux, and the admission policy that limits it. RBAC cannot exclude single objects, and a
 * repository needs the groups of its own CRDs.
 */
export const guard: readonly PlannedObject[] = [
  ...boundPolicy(
    "ValidatingAdmissionPolicy",
    metadata,
    { validationActions: ["Deny"] },
    {
      failurePolicy: "Fail",
      matchConstraints: {
        resourceRules: [
          { ...everything, apiVersions: ["*"], operations: ["CREATE", "UPDATE", "DELETE"] },
        ],
      },
      matchConditions: [
        {
          name: "flux",
          expression: oneLine(`request.userInfo.username in ${list(users)}
            || request.userInfo.username.matches('^system:serviceaccount:[^:]+:${tenantAccount}$')`),
        },
      ],
      variables: Object.entries(variables).map(([name, text]) => ({
        name,
        expression: oneLine(text),
      })),
      validations: refusals.map(({ when, message }) => ({
        expression: `!(${oneLine(when)})`,
        messageExpression: `variables.subject + ': ${message}'`,
        // Flux takes `Invalid` for a change of an immutable field.
        reason: "Forbidden",
      })),
    },
  ),
  kubernetesObject({
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRole",
    metadata: { name: guardName },
    rules: [
      // Charts create roles, which needs `bind` and `escalate`.
      {
        ...everything,
        verbs: ["get", "list", "watch", "create", "update", "patch", "delete", "bind", "escalate"],
      },
      {
        apiGroups: [""],
        resources: ["serviceaccounts"],
        resourceNames: [tenantAccount],
        verbs: ["impersonate"],
      },
    ],
  }),
];
