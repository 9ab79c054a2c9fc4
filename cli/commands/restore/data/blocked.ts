import { valueAt } from "../../../../base/values";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import { databaseLabel } from "../../../../platform/backups/model/claimBackups";
import { coreNamespaces } from "../../../../config/model/cluster/installedParts";
import type { Settings } from "../../../../config/sections/settings";
import { known } from "../../../../policies/engine/unknown";
import { usableNodes } from "../../../../policies/read/podGroups";
import { eachWorkload, type Workload } from "../../../../policies/read/workloads";
import type { Hold } from "../../../backups/loss/record";
import type { ProgramObject } from "../../../backups/loss/store";
import { storesOf } from "../../../backups/recovery/stores";
import type { Plan } from "../../../deploy/guard/plan";
import { readableResources } from "../../../deploy/guard/volumeClaims";
import { usersOf } from "../holds";
import { changedObjects } from "./deployer";
import { isDeferred } from "./stages";

/* The resources that no deployment may touch during a hold: it would start what waits, or wait for a pod without a node. */

export interface Blocked {
  /** With the names of all that depends on what they hold. */
  readonly holds: readonly Hold[];
  readonly urns: readonly string[];
}

/** Their operators report them ready only with all their members. */
const databaseKinds = ["Cluster", "MariaDB"];
const unawaitedKinds = ["CronJob", "DaemonSet"];

/** The program itself does not wait for a silent node in these. All other resources depend on them. */
const isOfCluster = ({ urn }: ProgramObject): boolean =>
  urn.includes(`${resourceType.hybridCluster}$`);

/** By URN, the silent nodes without which the deployment of an object would not end. */
function neededNodes(
  plan: Plan,
  objects: readonly ProgramObject[],
  silent: readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const resources = readableResources(plan, "after");
  const lackedBy = (workload: Workload): readonly string[] => {
    const usable = usableNodes(workload, resources).map(({ name }) => name);
    const needed = databaseKinds.includes(workload.kind) ? workload.replicas() : 1;
    const hasEnough = usable.filter((name) => !silent.includes(name)).length >= needed;
    const isAwaited = !unawaitedKinds.includes(workload.kind) && workload.replicas() > 0;
    return isAwaited && !hasEnough ? usable.filter((name) => silent.includes(name)) : [];
  };
  const awaited = new Set(
    objects.filter((object) => object.isAwaited && !isOfCluster(object)).map(({ urn }) => urn),
  );
  const needs = new Map<string, string[]>();
  for (const resource of resources.filter(({ urn }) => awaited.has(urn))) {
    const nodes: string[] = [];
    known(() => {
      if (valueAt(resource.props, "skipAwait") === true) return;
      eachWorkload(resource, (workload) => nodes.push(...lackedBy(workload)));
    });
    needs.set(resource.urn, nodes);
  }
  return needs;
}

/** As the engine follows `--exclude-dependents`. */
function withDependents({ resources }: Plan, urns: readonly string[]): ReadonlySet<string> {
  const found = new Set(urns);
  for (const urn of found) {
    for (const { urn: other, after } of resources)
      if (after?.parent === urn || after?.dependencies.includes(urn)) found.add(other);
  }
  return found;
}

export function blockedBy(holds: readonly Hold[], plan: Plan, settings: Settings): Blocked {
  if (holds.length === 0) return { holds, urns: [] };
  const [objects, stores] = [changedObjects(plan), storesOf(settings)];
  const silent = holds.flatMap(({ node }) => node ?? []);
  const needs = neededNodes(plan, silent.length > 0 ? objects : [], silent);
  const namesOf = ({ kind, namespace, name }: ProgramObject): readonly string[] => {
    const claim = { metadata: { namespace, labels: { [databaseLabel]: name } } };
    if (databaseKinds.includes(kind)) return usersOf(claim, settings);
    const isOfPlatform = ["default", ...coreNamespaces].includes(namespace);
    return isOfPlatform || kind === "Database" || kind === "DatabaseRole" ? [] : [namespace];
  };
  const blocked = holds.map((hold) => {
    const { node = "", names } = hold;
    const isHeld = (object: ProgramObject): boolean =>
      isDeferred(object, "routes", names) ||
      stores.some(({ name, defers }) => names.includes(name) && defers?.(object, false)) ||
      needs.get(object.urn)?.includes(node) === true;
    const configurations = plan.resources.filter(
      ({ type, name, action }) =>
        type === resourceType.configurationApply && name === node && action !== "same",
    );
    const urns = [...configurations, ...objects.filter(isHeld)].map(({ urn }) => urn);
    const all = withDependents(plan, urns);
    const following = objects.filter(({ urn }) => all.has(urn)).flatMap(namesOf);
    return { hold: { ...hold, names: [...new Set([...names, ...following])].toSorted() }, urns };
  });
  return {
    // A node of the present cluster may hold nothing back.
    holds: blocked
      .filter(({ hold, urns }) => hold.names.length + urns.length > 0 || hold.isUnjoined)
      .map(({ hold }) => hold),
    urns: [...new Set(blocked.flatMap(({ urns }) => urns))],
  };
}
