import { isMachineResource, resourceType } from "../../../config/base/pulumi/resourceTypes";
import { bootstrapType } from "../../stack/state/resources";
import type { Outage } from "./outages";
import { isReplacedOrDeleted, latestState, type Plan, type PlannedResource } from "./plan";
import { restartCause, staysOff } from "./restarts";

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

/** The role in the inputs of a node component, the tags of a VM or the labels of a server. */
const roleOf = (inputs: Readonly<Record<string, unknown>> = {}): unknown => {
  const { labels, tags, role } = inputs;
  if (role !== undefined) return role;
  if (Array.isArray(tags)) return tags.find((tag) => tag === "controlplane" || tag === "worker");
  return (labels as Readonly<Record<string, unknown>> | undefined)?.["hybrid.cluster/role"];
};

/** All control planes before or after the plan. Machines without a role do not count. */
export function controlPlanes({ resources }: Plan): readonly ControlPlane[] {
  const byUrn = new Map(resources.map((resource) => [resource.urn, resource]));
  const nodeOf = (resource: PlannedResource): PlannedResource | undefined => {
    const parent = byUrn.get(latestState(resource)?.parent ?? "");
    return parent?.type === resourceType.talosNode ? parent : undefined;
  };
  const configurations = resources.filter(({ type }) => type === resourceType.configurationApply);
  const isBootstrapped = (cluster: string): boolean =>
    resources.some(
      ({ type, before }) =>
        type === bootstrapType &&
        before !== undefined &&
        (cluster === "" || before.parent === cluster),
    );

  return resources.filter(isMachineResource).flatMap((machine): readonly ControlPlane[] => {
    const node = nodeOf(machine);
    const source = node ?? machine;
    const [before, after] = [roleOf(source.before?.inputs), roleOf(source.after?.inputs)];
    if (before !== "controlplane" && after !== "controlplane") return [];
    const cluster = (node && latestState(node)?.parent) ?? "";
    const configuration = configurations.find(
      (candidate) => node !== undefined && nodeOf(candidate)?.urn === node.urn,
    );
    const wasConfigured = configuration === undefined || configuration.before !== undefined;
    const existed = machine.before !== undefined && before === "controlplane";
    return [
      {
        name: machine.name,
        cluster,
        machine,
        configuration,
        isVoter: existed && wasConfigured && isBootstrapped(cluster),
        isDemoted: before === "controlplane" && after !== undefined && after !== "controlplane",
      },
    ];
  });
}

/** Whether the gate runs before and after a change. */
const hasGate = (resource: PlannedResource, moment: "Create" | "Update"): boolean => {
  const hooks = latestState(resource)?.hooks ?? [];
  return hooks.includes(`Before${moment}`) && hooks.includes(`After${moment}`);
};

/** The times in which a plan makes a control plane unavailable. */
export function outagesOf({
  name,
  machine,
  configuration,
  isDemoted,
}: ControlPlane): readonly Outage[] {
  const outage = (
    { urn: begins }: PlannedResource,
    cause: string,
    options: Partial<Pick<Outage, "ends" | "isGated" | "isAtEnd">> = {},
  ): Outage => ({
    voter: name,
    begins,
    cause,
    ends: undefined,
    isGated: false,
    isAtEnd: false,
    ...options,
  });
  if (machine.action === "delete") return [outage(machine, "deleted", { isAtEnd: true })];
  if (isReplacedOrDeleted(machine)) {
    // The new machine joins etcd when its machine config is applied. The gate waits for it.
    const rejoins =
      configuration?.after !== undefined &&
      isReplacedOrDeleted(configuration) &&
      hasGate(configuration, "Create");
    return [outage(machine, "replaced", { ends: rejoins ? configuration.urn : undefined })];
  }
  const demotion = isDemoted ? [outage(configuration ?? machine, "changed to a worker")] : [];
  const restarts = [machine, ...(configuration ? [configuration] : [])].flatMap((resource) => {
    const isReapplied = resource === configuration && resource.action === "replace";
    const cause = isReapplied ? "its machine config is applied again" : restartCause(resource);
    if (cause === undefined) return [];
    const isGated = hasGate(resource, isReapplied ? "Create" : "Update") && !staysOff(resource);
    return [outage(resource, cause, { ends: isGated ? resource.urn : undefined, isGated })];
  });
  return [...demotion, ...restarts];
}
