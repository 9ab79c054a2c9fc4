import { restartsBy } from "../../../components/talosNode/gate/restarts";
import { isMachineResource, resourceType } from "../../../base/pulumi/resourceTypes";
import type { Outage } from "./outages";
import { isReplacedOrDeleted, latestState, type Plan, type PlannedResource } from "./plan";

/** The change that restarts a machine, or may restart it; undefined if there is none. */
function restartCause(resource: PlannedResource): string | undefined {
  if (resource.action !== "update") return undefined;
  const { changed } = resource;
  if (changed.length === 0) return "a change that the engine does not name";
  const causes = restartsBy(
    resource.type,
    resource.after?.inputs,
    changed,
    resource.before?.inputs,
  );
  return causes.length === 0 ? undefined : `a change of ${causes.join(", ")}`;
}

/** Whether the plan stops a VM and does not start it again. */
const staysOff = ({ type, after }: PlannedResource): boolean =>
  type === resourceType.homeVm && after?.inputs["started"] === false;

/** A control plane with its server or VM and the resource that applies its machine config. */
export interface ControlPlane {
  readonly name: string;
  /** URN of the cluster component; "" without one. */
  readonly cluster: string;
  readonly machine: PlannedResource;
  readonly configuration?: PlannedResource | undefined;
  /** Whether it is a voting member of etcd before the plan. */
  readonly isVoter: boolean;
  /** Whether the plan makes it a worker. */
  readonly isDemoted: boolean;
}

/** The URN of its parent; "" without one. */
const parentOf = (resource: PlannedResource): string => latestState(resource)?.parent ?? "";

/** The role in the inputs of a node component, the tags of a VM or the labels of a server. */
const roleOf = (inputs: Readonly<Record<string, unknown>> = {}): unknown => {
  const { labels, tags, role } = inputs;
  if (role !== undefined) return role;
  if (Array.isArray(tags)) return tags.find((tag) => tag === "controlplane" || tag === "worker");
  return (labels as Readonly<Record<string, unknown>> | undefined)?.["hybrid.cluster/role"];
};

/** Whether etcd was bootstrapped before the plan. @param cluster "" accepts any */
function isBootstrapped({ resources }: Plan, cluster: string): boolean {
  const bootstraps = resources.flatMap(({ type, before }) =>
    type === resourceType.bootstrap && before !== undefined ? [before] : [],
  );
  return bootstraps.some(({ parent }) => cluster === "" || parent === cluster);
}

/** All control planes before or after the plan. Machines without a role do not count. */
export function controlPlanes(plan: Plan): readonly ControlPlane[] {
  const { resources } = plan;
  const byUrn = new Map(resources.map((resource) => [resource.urn, resource]));
  const nodeOf = (resource: PlannedResource): PlannedResource | undefined => {
    const parent = byUrn.get(parentOf(resource));
    return parent?.type === resourceType.talosNode ? parent : undefined;
  };
  const configurations = resources.filter(({ type }) => type === resourceType.configurationApply);
  const configurationOf = (node: PlannedResource): PlannedResource | undefined =>
    configurations.find((configuration) => parentOf(configuration) === node.urn);

  return resources.filter(isMachineResource).flatMap((machine): readonly ControlPlane[] => {
    const node = nodeOf(machine);
    const { before, after } = node ?? machine;
    const wasControlPlane = roleOf(before?.inputs) === "controlplane";
    const nextRole = roleOf(after?.inputs);
    if (!wasControlPlane && nextRole !== "controlplane") return [];

    const cluster = node === undefined ? "" : parentOf(node);
    const configuration = node && configurationOf(node);
    const existed = wasControlPlane && machine.before !== undefined;
    const wasConfigured = configuration === undefined || configuration.before !== undefined;
    const isVoter = existed && wasConfigured && isBootstrapped(plan, cluster);
    const getsOtherRole = nextRole !== undefined && nextRole !== "controlplane";
    const isDemoted = wasControlPlane && getsOtherRole;
    return [{ name: machine.name, cluster, machine, configuration, isVoter, isDemoted }];
  });
}

/** Whether the gate runs before and after a change. */
const hasGate = (resource: PlannedResource, moment: "Create" | "Update"): boolean => {
  const hooks = latestState(resource)?.hooks ?? [];
  return hooks.includes(`Before${moment}`) && hooks.includes(`After${moment}`);
};

/** An outage of any control plane. */
type Interruption = Omit<Outage, "voter">;

/** An outage whose end no step of the plan waits for. */
const unawaited = ({ urn }: PlannedResource, cause: string): Interruption => ({
  begins: urn,
  cause,
  ends: undefined,
  isGated: false,
  isAtEnd: false,
});

/** The new machine joins etcd when its machine config is applied. The gate waits for it. */
function replacementOf({ machine, configuration }: ControlPlane): Interruption {
  const outage = unawaited(machine, "replaced");
  if (configuration?.after === undefined) return outage;
  const awaitsJoin = isReplacedOrDeleted(configuration) && hasGate(configuration, "Create");
  return awaitsJoin ? { ...outage, ends: configuration.urn } : outage;
}

/** @param resource a server, a VM or a machine config. @returns undefined if its change restarts nothing */
function restartBy(resource: PlannedResource): Interruption | undefined {
  const isReapplied =
    resource.type === resourceType.configurationApply && resource.action === "replace";
  const cause = isReapplied ? "its machine config is applied again" : restartCause(resource);
  if (cause === undefined) return undefined;
  const outage = unawaited(resource, cause);
  const isGated = hasGate(resource, isReapplied ? "Create" : "Update") && !staysOff(resource);
  return isGated ? { ...outage, isGated, ends: resource.urn } : outage;
}

function interruptionsOf(controlPlane: ControlPlane): readonly Interruption[] {
  const { machine, configuration, isDemoted } = controlPlane;
  if (machine.action === "delete") return [{ ...unawaited(machine, "deleted"), isAtEnd: true }];
  if (isReplacedOrDeleted(machine)) return [replacementOf(controlPlane)];
  const demotion = isDemoted
    ? unawaited(configuration ?? machine, "changed to a worker")
    : undefined;
  const restarts = [restartBy(machine), configuration && restartBy(configuration)];
  return [demotion, ...restarts].filter((outage) => outage !== undefined);
}

/** The times in which a plan makes a control plane unavailable. */
export const outagesOf = (controlPlane: ControlPlane): readonly Outage[] =>
  interruptionsOf(controlPlane).map((outage) => ({ voter: controlPlane.name, ...outage }));
