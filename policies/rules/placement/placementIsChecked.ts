import type { ResourceValidationArgs } from "@pulumi/policy";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { textOrEmpty, valueAt } from "../../../base/values";
import { contentRule } from "../../engine/contentRule";
import { isNodeMachine, isOfHybrid } from "../../read/ancestry";
import { eachObject, type KubernetesObject } from "../../read/kubernetesObjects";
import { patchesOn } from "../../read/patches/changes";
import { type Release, releaseOf, subjectOf } from "../../read/releases";
import { patchedPath, unreadInObject, unreadInResource } from "../../read/unreadSources";
import { manifestWorkloads, mariaDbJobs } from "../../read/workloads";
import { checkEach } from "../../engine/unknown";

const mutatingKinds = [
  "MutatingWebhookConfiguration",
  "MutatingAdmissionPolicy",
  "Binding",
  "LimitRange",
];
/** The API groups of the operators that create pods. */
const operatorGroup = /mariadb|cnpg|knative|crossplane/;
/** The resource types of servers and VMs, also those that no rule reads. */
const machineType = /^(hcloud:index\/server:|proxmoxve:(index|cloned)\/vm)/;
/** The fields of a machine config that add or move pods. */
const unreadMachineFields = [
  "machine.pods",
  "machine.nodeTaints",
  "cluster.scheduler.config",
  "machine.kubelet.extraArgs.register-with-taints",
];

function changesOtherPods({ kind, group, object }: KubernetesObject): boolean {
  if (mutatingKinds.includes(kind) || group === "mutations.gatekeeper.sh") return true;
  return kind === "RuntimeClass" && valueAt(object, "scheduling") !== undefined;
}

function patchesPods(manifest: KubernetesObject): boolean {
  const { group, object, isPatch } = manifest;
  if (!isPatch || valueAt(object, "spec") === undefined) return false;
  return manifestWorkloads(manifest).length > 0 || operatorGroup.test(group);
}

/** Why an object of the owner can move pods. */
function changeBy(manifest: KubernetesObject): string | undefined {
  const { kind, group } = manifest;
  const isMariaDbJob = group === "k8s.mariadb.com" && mariaDbJobs.includes(kind);
  if (kind === "Node") return "it changes the labels or taints of a node";
  if (changesOtherPods(manifest)) return "it can change the pods of other resources";
  if (isMariaDbJob) return "its operator places the job";
  if (patchesPods(manifest)) return "the program does not declare the target of this patch";
  return undefined;
}

/** The rules read the first node selector of a workload, and some charts merge the others into it. */
function secondSelector(release: Release | undefined): string | undefined {
  if (release?.chart === undefined) return undefined;
  const [path] = release.chart.workloads.flatMap(({ placementPaths }) =>
    placementPaths
      .map((parent) => [parent, "nodeSelector"].filter(Boolean).join("."))
      .filter((selectorPath) => release.value(selectorPath) !== undefined)
      .slice(1),
  );
  return path && `its chart can add values.${path} to another node selector`;
}

const outsideOfTalosNode = "it configures a node outside of TalosNode";

/** Why a machine config, a server or a VM can add or change a node. */
function changeOfMachine(resource: ResourceValidationArgs): string | undefined {
  const { type, props } = resource;
  if (type === resourceType.configurationApply) {
    if (!isNodeMachine(resource)) return outsideOfTalosNode;
    const path = patchedPath(resource, ...unreadMachineFields);
    return path && `no rule reads its ${path}`;
  }
  if (!machineType.test(type) || isNodeMachine(resource)) return undefined;
  const bootsWithMachineConfig = textOrEmpty(props["userData"]).includes("v1alpha1");
  if (bootsWithMachineConfig) return outsideOfTalosNode;
  const isRead = type === resourceType.server || type === resourceType.homeVm;
  return isRead ? undefined : "no rule reads this type of VM";
}

function unreadObject(
  manifest: KubernetesObject,
  resource: ResourceValidationArgs,
): string | undefined {
  const reason = unreadInObject(manifest);
  const isAsPlanned = isOfHybrid(resource) && patchesOn(resource, manifest.subject).length === 0;
  if (reason !== undefined || isAsPlanned) return reason;
  return changeBy(manifest);
}

/** A pod or a node that no rule has read must not pass for a checked one. */
export const placementIsChecked = contentRule(
  {
    name: "placement-is-checked",
    description:
      "Lists the resources that can add or move pods or nodes, and that the rules cannot check.",
    severity: "medium",
    enforcementLevel: "advisory",
    remediationSteps: "check the placement yourself.",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    checkEach(inputs, (resource) => {
      const reportUnchecked = (subject: string, reason: string): void => {
        const actual = `is unchecked, because ${reason}`;
        report({ subject, actual, expected: "known pods and nodes", urn: resource.urn });
      };
      const release = releaseOf(resource);
      // `charts-are-known` names it.
      if (release !== undefined && release.chart === undefined) return;

      const reason =
        unreadInResource(resource) ?? secondSelector(release) ?? changeOfMachine(resource);
      if (reason !== undefined) reportUnchecked(subjectOf(resource), reason);
      eachObject(resource, (manifest) => {
        const objectReason = unreadObject(manifest, resource);
        if (objectReason !== undefined) reportUnchecked(manifest.subject, objectReason);
      });
    });
  },
);
