import path from "node:path";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { messageOf } from "../../../base/messageOf";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { isOfAdmission } from "../../../platform/plans/deployedAdmission";
import type { Cluster } from "../../stack/cluster/cluster";
import { isDeleted, nameOf } from "../../stack/cluster/objects";
import type { Plan } from "../guard/plan";
import type { UpContext } from "./context";

/*
 * Gatekeeper can generate an admission policy from a template. That policy belongs to the template, so it stays after
 * `helm uninstall`. The program cannot delete it: Pulumi removes the release after the program has ended.
 */

const collections = ["validatingadmissionpolicybindings", "validatingadmissionpolicies"].map(
  (plural) => `/apis/admissionregistration.k8s.io/v1/${plural}`,
);

const gatekeeperGroup = /^(templates|constraints)\.gatekeeper\.sh\//;

const isGenerated = (object: KubernetesObject): boolean =>
  (object.metadata?.ownerReferences ?? []).some(({ apiVersion = "" }) =>
    gatekeeperGroup.test(apiVersion),
  );

/** @returns the paths of the generated policies and bindings */
async function generatedIn(cluster: Cluster): Promise<readonly string[]> {
  const lists = collections.map(async (collection) =>
    (await cluster.list(collection))
      .filter(isGenerated)
      .map((object) => `${collection}/${nameOf(object)}`),
  );
  return (await Promise.all(lists)).flat();
}

async function hasOwnGatekeeper(cluster: Cluster): Promise<boolean> {
  const labelSelector = "gatekeeper.sh/system=yes";
  const deployments = await cluster.list("/apis/apps/v1/deployments", { labelSelector });
  return !deployments.every(isDeleted);
}

/**
 * Deletes the admission policies and bindings that a removed Gatekeeper has generated. Each run with admission and
 * without Gatekeeper looks for them, because the run that removed it may have been interrupted.
 */
export async function removeGatekeeperPolicies(
  context: Pick<UpContext, "administrator" | "progress">,
  plan: Plan,
): Promise<void> {
  const ofAdmission = plan.resources.filter(({ urn }) => isOfAdmission(urn));
  // Gatekeeper is the only release of the feature.
  const release = ofAdmission.find(({ type }) => type === resourceType.release);
  const keepsGatekeeper = release !== undefined && release.action !== "delete";
  if (ofAdmission.length === 0 || keepsGatekeeper) return;
  let generated: readonly string[] = [];
  try {
    const { cluster } = await context.administrator();
    generated = await generatedIn(cluster);
    if (generated.length === 0 || (await hasOwnGatekeeper(cluster))) return;
    for (const object of generated) await cluster.remove(object);
    const names = generated.map((object) => path.posix.basename(object));
    context.progress.say(`deleted the policies that Gatekeeper has left: ${names.join(", ")}`);
  } catch (error) {
    const hadGatekeeper = release !== undefined || generated.length > 0;
    const subject = hadGatekeeper
      ? "policies of Gatekeeper"
      : "if this cluster has had Gatekeeper, its policies";
    context.progress.say(
      `warning: ${subject} may still refuse objects: ${messageOf(error)}. Fix: docs/features/admission.md#switch-gatekeeper-off`,
    );
  }
}
