import type { ResourceValidationArgs } from "@pulumi/policy";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { textOrEmpty, valueAt } from "../../../config/base/values";
import { shownResource } from "../../engine/namedResource";
import { contentRule } from "../../engine/contentRule";
import { collectUnknowns } from "../../engine/unknown";
import { isNodeMachine, isOfHybrid } from "../../read/ancestry";
import { insideOf } from "../../read/contents/inside";
import { eachObject, type KubernetesObject } from "../../read/kubernetesObjects";
import { type Release, releaseOf } from "../../read/releases";
import { patchedPath, unreadInObject, unreadInResource } from "../../read/unreadSources";
import { manifestWorkloads, mariaDbJobs } from "../../read/workloads";

/** Why an object of the owner can move pods. */
function changeBy(one: KubernetesObject): string | undefined {
  const { kind, group, object, isPatch } = one;
  if (kind === "Node") return "it changes the labels or taints of a node";
  const isMutating =
    /^(Mutating(WebhookConfiguration|AdmissionPolicy)|Binding|LimitRange)$/.test(kind) ||
    group === "mutations.gatekeeper.sh" ||
    (kind === "RuntimeClass" && valueAt(object, "scheduling") !== undefined);
  if (isMutating) return "it can change the pods of other resources";
  if (group === "k8s.mariadb.com" && mariaDbJobs.includes(kind))
    return "its operator places the job";
  if (!isPatch || valueAt(object, "spec") === undefined) return undefined;
  const hasPods =
    manifestWorkloads(one).length > 0 || /mariadb|cnpg|knative|crossplane/.test(group);
  return hasPods ? "the rules read a patch without its target" : undefined;
}

/** The rules read the first node selector of a workload, and some charts merge the others into it. */
function secondSelector(release: Release | undefined): string | undefined {
  const [path] = (release?.chart?.workloads ?? []).flatMap(({ placementPaths }) =>
    placementPaths
      .map((at) => [at, "nodeSelector"].filter(Boolean).join("."))
      .filter((one) => release?.value(one) !== undefined)
      .slice(1),
  );
  return path && `its chart can add values.${path} to another node selector`;
}

function changeOfMachine(resource: ResourceValidationArgs): string | undefined {
  const { type, props } = resource;
  const isConfig = type === resourceType.configurationApply;
  if (!isConfig && !/^(hcloud:index\/server:|proxmoxve:(index|cloned)\/vm)/.test(type))
    return undefined;
  if (isNodeMachine(resource)) {
    const ofKubelet = "machine.kubelet.extraArgs.register-with-taints";
    const path = isConfig
      ? patchedPath(
          resource,
          "machine.pods",
          "machine.nodeTaints",
          "cluster.scheduler.config",
          ofKubelet,
        )
      : undefined;
    return path && `no rule reads its ${path}`;
  }
  if (isConfig || textOrEmpty(props["userData"]).includes("v1alpha1"))
    return "it configures a node outside of TalosNode";
  const isRead = type === resourceType.server || type === resourceType.homeVm;
  return isRead ? undefined : "no rule reads this type of VM";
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
    collectUnknowns(
      inputs.map((resource) => () => {
        const name = (subject: () => string, reason: string | undefined): void => {
          if (reason === undefined) return;
          const actual = `is unchecked, because ${reason}`;
          report({
            subject: subject(),
            actual,
            expected: "known pods and nodes",
            urn: resource.urn,
          });
        };
        const release = releaseOf(resource);
        // `charts-are-known` names it.
        if (release !== undefined && release.chart === undefined) return;
        name(
          () => (insideOf(resource) ?? release)?.subject ?? shownResource(resource),
          unreadInResource(resource) ?? secondSelector(release) ?? changeOfMachine(resource),
        );
        eachObject(resource, (one) => {
          name(
            () => one.subject,
            unreadInObject(one) ?? (isOfHybrid(resource) ? undefined : changeBy(one)),
          );
        });
      }),
    );
  },
);
