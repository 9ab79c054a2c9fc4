import { type JsonObject, objectsAt, textAt } from "../../../config/base/json";
import { messageOf } from "../../../config/base/messageOf";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { featureKeyOf } from "../../../config/deployed/state/features";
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

/** The run changes the admission feature, and leaves it without its only release. */
function endsWithoutGatekeeper({ resources }: Plan): boolean {
  const ofAdmission = resources.filter(
    ({ urn }) => featureKeyOf(urn) === "admission" || urn.includes(":feature:admission$"),
  );
  const keepsRelease = ofAdmission.some(
    ({ type, action }) => type === resourceType.release && action !== "delete",
  );
  return !keepsRelease && ofAdmission.some(({ action }) => action !== "same");
}

const isGenerated = (object: JsonObject): boolean =>
  objectsAt(object, "metadata", "ownerReferences").some((owner) =>
    /^(templates|constraints)\.gatekeeper\.sh\//.test(textAt(owner, "apiVersion")),
  );

/** @returns the names of the deleted objects */
async function removeOrphans(cluster: Cluster): Promise<readonly string[]> {
  const labelSelector = "gatekeeper.sh/system=yes";
  const deployments = await cluster.list("/apis/apps/v1/deployments", { labelSelector });
  const hasOwnGatekeeper = !deployments.every(isDeleted);
  if (hasOwnGatekeeper) return [];
  const removed: string[] = [];
  for (const collection of collections) {
    const names = (await cluster.list(collection)).filter(isGenerated).map(nameOf);
    for (const name of names) await cluster.remove(`${collection}/${name}`);
    removed.push(...names);
  }
  return removed;
}

/** Deletes the admission policies and bindings that a removed Gatekeeper has generated. */
export async function removeGatekeeperPolicies(
  context: Pick<UpContext, "administrator" | "progress">,
  plan: Plan,
): Promise<void> {
  if (!endsWithoutGatekeeper(plan)) return;
  try {
    const removed = await removeOrphans((await context.administrator()).cluster);
    if (removed.length > 0)
      context.progress.say(`deleted the policies that Gatekeeper has left: ${removed.join(", ")}`);
  } catch (error) {
    context.progress.say(
      `warning: policies of Gatekeeper may still refuse objects: ${messageOf(error)}. Fix: docs/admission.md#switch-gatekeeper-off`,
    );
  }
}
