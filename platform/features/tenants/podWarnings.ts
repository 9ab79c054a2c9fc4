import type { PlannedObject } from "../../../base/kubernetes/object";
import { admissionPolicy, cel, type Refusal } from "../../../base/kubernetes/admissionPolicy";
import { isNotFromKubernetes, workloadResources, workloadVariables } from "../admission/workloads";
import { containerDefaults, type StorageClasses } from "./namespace";
import { annotationCel, tenantNamespaces } from "./requests";

/* Kubernetes checks Pod Security, limits, quota and claims only when a controller creates the pod. */

/** @param text CEL */
const noPod = (when: string, text: string): Refusal => ({
  when,
  message: `'it gets no pod: ' + ${text}`,
});

const amount = (quantity: string): string => `quantity(${quantity}).asApproximateFloat()`;

const volumeTypes = [
  "configMap",
  "downwardAPI",
  "emptyDir",
  "image",
  "persistentVolumeClaim",
  "projected",
  "secret",
];

/** What `restricted` adds to `baseline`, of which Kubernetes warns itself. */
const ofSecurity: readonly Refusal[] = [
  noPod(
    "variables.contexts.exists(s, s.?runAsUser.orValue(1) == 0 || !s.?runAsNonRoot.orValue(true))",
    cel("a container cannot run as root. Fix: set runAsUser: 1000, and remove runAsNonRoot: false"),
  ),
  noPod(
    "variables.contexts.exists(s, s.?allowPrivilegeEscalation.orValue(false))",
    cel("allowPrivilegeEscalation is true. Fix: remove it"),
  ),
  noPod(
    `variables.contexts.exists(s, !('ALL' in s.?capabilities.?drop.orValue(['ALL']))
      || s.?capabilities.?add.orValue([]).exists(name, name != 'NET_BIND_SERVICE'))`,
    cel("capabilities must drop ALL, and can add only NET_BIND_SERVICE. Fix: remove capabilities"),
  ),
  noPod(
    `variables.pod.?volumes.orValue([]).exists(v, ${volumeTypes.map((type) => `!has(v.${type})`).join(" && ")})`,
    cel(`a volume has a forbidden type. Fix: use one of ${volumeTypes.join(", ")}`),
  ),
];

const request = (name: string): string => `c.?resources.?requests[?'${name}']`;
const limit = (name: string): string => `c.?resources.?limits[?'${name}']`;

const aboveDefaultLimit = Object.entries(containerDefaults.default).map(([name, value]) =>
  noPod(
    `variables.containers.exists(c, !${limit(name)}.hasValue() && ${amount(`${request(name)}.orValue('0')`)} > ${amount(cel(value))})`,
    cel(
      `a request of ${name} exceeds the default limit of ${value}. Fix: set resources.limits.${name} too`,
    ),
  ),
);

/** CEL: whether one pod needs more than `most`. An init container runs alone. */
const exceeds = (ofContainer: string, most: string): string =>
  `variables.pod.containers.map(c, ${amount(ofContainer)}).sum() > ${most}
    || variables.containers.exists(c, ${amount(ofContainer)} > ${most})`;

const aboveQuota: readonly Refusal[] = [
  ...(["memory", "cpu"] as const).map((name) =>
    noPod(
      exceeds(
        `${request(name)}.or(${limit(name)}).orValue('${containerDefaults.defaultRequest[name]}')`,
        amount(annotationCel(name)),
      ),
      `'its requests of ${name} exceed the quota of ' + ${annotationCel(name)} + '. Fix: set lower resources.requests.${name}'`,
    ),
  ),
  noPod(
    exceeds(
      `${limit("memory")}.orValue('${containerDefaults.default.memory}')`,
      `2.0 * ${amount(annotationCel("memory"))}`,
    ),
    `'its limits of memory exceed twice the quota of ' + ${annotationCel("memory")} + '. Fix: lower resources.limits.memory'`,
  ),
];

const ofClaims = (storageClasses: StorageClasses): readonly Refusal[] => [
  noPod(
    `variables.claims.exists(s, has(s.storageClassName) && !(s.storageClassName in ${cel(Object.values(storageClasses))})
      || has(s.volumeName) || has(s.selector) || has(s.dataSource) || has(s.dataSourceRef))`,
    `'a claim gets a new volume of the class ' + ${annotationCel("storageClass")}
      + '. Fix: remove storageClassName, volumeName, selector and dataSource from volumeClaimTemplates'`,
  ),
  noPod(
    `(variables.claims.map(s, ${amount("s.resources.requests.storage")}) + [0.0]).sum() > ${amount(annotationCel("storage"))}`,
    `'its claims exceed the quota of ' + ${annotationCel("storage")} + '. Fix: request less storage'`,
  ),
];

/** Warns of a workload whose pods would be refused. */
export const podWarnings = (storageClasses: StorageClasses): readonly PlannedObject[] =>
  admissionPolicy({
    name: "hybrid-tenant-templates",
    resources: workloadResources.filter(({ group }) => group === "apps" || group === "batch"),
    namespaceSelector: tenantNamespaces,
    onlyWarns: true,
    failsOpen: true,
    conditions: { isNotFromKubernetes },
    variables: {
      ...workloadVariables,
      contexts:
        "([variables.pod] + variables.containers).map(one, dyn(one.?securityContext.orValue({})))",
      claims: "dyn(object.spec).?volumeClaimTemplates.orValue([]).map(t, t.spec)",
    },
    refusals: [...ofSecurity, ...aboveDefaultLimit, ...aboveQuota, ...ofClaims(storageClasses)],
  });
