// @lazyImports
import { stopsNode } from "../../../components/talosNode/gate/restarts";
import { type Json, objectAt, textAt } from "../../../base/json";
import { messageOf } from "../../../base/messageOf";
import { isServerOrVm, resourceType } from "../../../base/pulumi/resourceTypes";
import { typesOfUrn } from "../../../base/pulumi/urn";
import {
  appDeploymentType,
  endsPods,
  lostDatabasesIn,
  requireConfirmedDumps,
} from "../../../platform/apps/deployed/lostDatabases";
import { findLostDatabases } from "../../stack/cluster/lostDatabases";
import {
  isReplacedOrDeleted,
  type Plan,
  type PlannedResource,
  type ResourceState,
} from "../guard/plan";
import type { UpContext } from "./context";

const inputsOf = (state: ResourceState | undefined) => objectAt(state?.inputs as Json | undefined);

const appOf = ({ before }: PlannedResource): string =>
  textAt(inputsOf(before), "metadata", "namespace");

function hasLostDatabase(resource: PlannedResource): boolean {
  const pod = objectAt(inputsOf(resource.before), "spec", "template", "spec");
  const isOfApp = typesOfUrn(resource.urn).endsWith(appDeploymentType);
  return isOfApp && lostDatabasesIn(appOf(resource), pod).length > 0;
}

const restartsApp = (resource: PlannedResource): boolean =>
  isReplacedOrDeleted(resource) ||
  (resource.action === "update" && endsPods(inputsOf(resource.before), inputsOf(resource.after)));

function restartsNode(resource: PlannedResource): boolean {
  const { type, action, before, after } = resource;
  if (action === "update") return stopsNode(type, inputsOf(before), inputsOf(after));
  // An existing machine is removed with its machine config.
  if (type === resourceType.configurationApply) return action === "delete";
  return isServerOrVm(type) && isReplacedOrDeleted(resource);
}

/**
 * The program stops at the same restarts, but only in the middle of the deployment.
 *
 * @throws FixableError if the plan ends the pod of a database that is on no volume, and has no confirmed dump
 */
export async function requireDumpsFor(context: UpContext, { resources }: Plan): Promise<void> {
  const atRisk = resources.filter(hasLostDatabase);
  const apps = atRisk.filter(restartsApp).map(appOf);
  const nodes = resources.filter(restartsNode).map(({ name }) => name);
  if (atRisk.length === 0 || apps.length + nodes.length === 0) return;
  const databases = await context
    .administrator()
    .then(({ cluster }) => findLostDatabases(cluster, { apps, nodes }))
    .catch((error: unknown) => {
      // The change of a node can be what brings the API back.
      if (apps.length > 0 || context.interruption.aborted) throw error;
      context.progress.say(
        `warning: ${atRisk.map(appOf).join(", ")}: a database on no volume can be lost, because its pod is unknown: ${messageOf(error)}`,
      );
      return [];
    });
  requireConfirmedDumps(databases, "this deployment", context.stack);
}
