import type { Plan } from "../../../config/model/plans/plan";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { placementOf } from "../../../config/model/nodes/placement";
import type { CoreSettings } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import { gatekeeper } from "./chart";
import { cel, namedExpressions } from "../../../base/kubernetes/admissionPolicy";
import { hasClusterRights, hasController, isNotFromProgram } from "./rule";
import { nameLabel, type Scope } from "./scope";
import {
  changesPods,
  isNotFromKubernetes,
  knativeConditions,
  podTemplateOf,
  workloadResources,
} from "./workloads";

const workloads = workloadResources.flatMap(({ group, resources }) =>
  resources.map((resource) => `${group}/${resource}`),
);
const labelsOf = (object: string): string => `${object}.?metadata.?labels.orValue({})`;

/** The requests that reach the owner's constraints. All others keep existing workloads running. */
export const webhookConditions: Readonly<Record<string, string>> = {
  "not-kubernetes": isNotFromKubernetes,
  "not-program": isNotFromProgram,
  "not-operator": `!(${hasController} && ${hasClusterRights})`,
  "is-change": `oldObject == null || !has(object.metadata.deletionTimestamp) && (
    !(request.resource.group + '/' + request.resource.resource in ${cel(workloads)})
    || ${changesPods}
    || ${labelsOf("object")} != ${labelsOf("oldObject")}
    || ${labelsOf(podTemplateOf("object"))} != ${labelsOf(podTemplateOf("oldObject"))})`,
};

const expansion = (
  name: string,
  templateSource: string,
  kinds: Readonly<Record<string, readonly string[]>>,
): PlannedObject => ({
  apiVersion: "expansion.gatekeeper.sh/v1beta1",
  kind: "ExpansionTemplate",
  metadata: { name },
  spec: {
    applyTo: Object.entries(kinds).map(([group, names]) => ({
      groups: [group],
      versions: ["v1"],
      kinds: names,
    })),
    templateSource,
    generatedGVK: { group: "", version: "v1", kind: "Pod" },
  },
});

/** With these, a constraint on pods refuses the workload, whose pods the webhook does not see. */
export const expansions: readonly PlannedObject[] = [
  expansion("hybrid-workloads", "spec.template", {
    "": ["ReplicationController"],
    apps: ["DaemonSet", "Deployment", "ReplicaSet", "StatefulSet"],
    batch: ["Job"],
    "serving.knative.dev": ["Service", "Configuration"],
  }),
  expansion("hybrid-cronjobs", "spec.jobTemplate.spec.template", { batch: ["CronJob"] }),
];

export function planGatekeeper(core: CoreSettings, { platform, warned }: Scope): Plan {
  // The chart's priority would evict other pods, and nothing depends on Gatekeeper.
  const pods = { nodeSelector: onSite(placementOf(core).bulkSite), priorityClassName: "" };
  const values = {
    controllerManager: pods,
    audit: pods,
    resourceQuota: false,
    // The default of 1 would block the drain of its node.
    pdb: { controllerManager: { minAvailable: 0 } },
    validatingWebhookFailurePolicy: "Ignore",
    // With the default, no namespace can be created or changed while Gatekeeper is down.
    validatingWebhookCheckIgnoreFailurePolicy: "Ignore",
    // The webhook cannot turn a refusal into a warning for one namespace. The audit reports the objects there.
    validatingWebhookExemptNamespacesLabels: { [nameLabel]: [...platform, ...warned].sort() },
    validatingWebhookMatchConditions: namedExpressions({
      ...webhookConditions,
      ...knativeConditions(platform),
    }),
    // The default includes scaling and eviction.
    validatingWebhookSubResources: ["pods/ephemeralcontainers"],
    // An admission policy that Gatekeeper generates from CEL would outlive it. With these, it deletes its earlier ones.
    defaultCreateVAPForTemplates: false,
    defaultCreateVAPBindingForConstraints: false,
    // The audit also reports the platform's own pods, which would fill the default of 20.
    constraintViolationsLimit: 500,
    disableMutation: true,
    enableExternalData: false,
    // The program labels the namespace and updates the CRDs, so no hook has to run.
    upgradeCRDs: { enabled: false },
    postInstall: { labelNamespace: { enabled: false }, probeWebhook: { enabled: false } },
  };
  return {
    namespaces: [gatekeeper.namespace],
    namespaceLabels: {
      [gatekeeper.namespace]: { "admission.gatekeeper.sh/ignore": "no-self-managing" },
    },
    releases: [{ chart: gatekeeper, values }],
    objects: expansions,
    kept: "Your ConstraintTemplates and constraints stay, and Gatekeeper no longer enforces them.",
  };
}
