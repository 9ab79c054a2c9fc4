import { majorityOf } from "../../../config/model/nodes/topology";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { isFailedCreation } from "../../stack/state/failedCreation";
import { type ControlPlane, controlPlanes, outagesOf } from "./controlPlanes";
import { consequencesOf, type EntryChange, entryChanges } from "./entries";
import { fixedInputChanges } from "./fixedInputs";
import { isHarmless } from "./harmless";
import { type IsAfter, largestOverlap, type Outage } from "./outages";
import { isReplacedOrDeleted, isRetained, type Plan, type PlannedResource } from "./plan";
import { priceLoss } from "./prices";
import { isVolume, protectedLoss, volumeLoss } from "./protectedTypes";
import { proxmoxDevices } from "../../../components/talosNode/gate/restarts";
import { stepOrder } from "./stepOrder";

/** The rules that an override can name, the most severe first. */
export const overridableRules = [
  "quorum",
  "several-control-planes",
  "ungated-restart",
  "volume",
  "protected",
  "hardware",
  "fixed-setting",
  "held-price",
  "removal",
  "partial-removal",
] as const;

const rules = ["address", ...overridableRules] as const;

export type Rule = (typeof rules)[number];

export interface Violation {
  readonly rule: Rule;
  /** URN of the resource. */
  readonly resource: string;
  readonly name: string;
  readonly message: string;
  /** Of an entry: the violations of its resources. Overrides for all of them accept it too. */
  readonly parts?: readonly Violation[];
}

const violationOf = (rule: Rule, { urn, name }: PlannedResource, message: string): Violation => ({
  rule,
  resource: urn,
  name,
  message,
});

function losses({ resources }: Plan): readonly Violation[] {
  return resources.flatMap((resource): readonly Violation[] => {
    const { type, action, changed } = resource;
    const verb = action === "delete" ? "deletes" : "replaces";
    const describe = (loss: string): string =>
      isRetained(resource) ? `stops managing ${loss}; nothing is deleted` : `${verb} ${loss}`;
    if (type === resourceType.homeVm && action === "update" && changed.includes("disks")) {
      const message =
        "changes the disks of a VM: a disk that is removed or gets another interface is deleted";
      return [violationOf("volume", resource, message)];
    }
    if (isReplacedOrDeleted(resource) && isVolume(resource)) {
      return [violationOf("volume", resource, describe(volumeLoss(resource)))];
    }
    const loss = protectedLoss(resource);
    return loss === undefined ? [] : [violationOf("protected", resource, describe(loss))];
  });
}

/** The applications, features and tenants that a plan removes, or takes a part from. */
export function changedEntries(plan: Plan): readonly EntryChange[] {
  const urns = new Set(losses(plan).map(({ resource }) => resource));
  return entryChanges(
    plan,
    plan.resources.filter(({ urn }) => urns.has(urn)),
  );
}

/** One violation for each entry in place of those of its resources, and none for a harmless deletion. */
function lossesByEntry(plan: Plan): readonly Violation[] {
  const all = losses(plan);
  const entries = changedEntries(plan);
  const covered = new Set(
    [...entries.flatMap(({ deletions }) => deletions), ...plan.resources.filter(isHarmless)].map(
      ({ urn }) => urn,
    ),
  );
  return [
    ...all.filter(({ resource }) => !covered.has(resource)),
    ...entries
      .filter((entry) => !entry.isHarmless)
      .map((entry) => ({
        rule: entry.rule,
        resource: entry.resource,
        name: entry.name,
        message: consequencesOf(entry),
        parts: all.filter(({ resource }) => entry.deletions.some(({ urn }) => urn === resource)),
      })),
  ];
}

/** The input by which an update takes the address from a server, by type. */
const addressInputs: Readonly<Record<string, string>> = {
  [resourceType.server]: "publicNets",
  [resourceType.primaryIp]: "assigneeId",
};

const addressChanges = ({ stack, resources }: Plan): readonly Violation[] =>
  resources.flatMap(({ urn, name, type, action, changed }): readonly Violation[] => {
    const input = addressInputs[type];
    if (action !== "update" || input === undefined || !changed.includes(input)) return [];
    const message =
      `changes ${input}: the provider would take the address from its server. No override accepts this. ` +
      `Fix: hybrid recover --stack ${stack}, if the server was imported; otherwise undo the change`;
    return [{ rule: "address", resource: urn, name, message }];
  });

/** The replacement of a machine whose creation has failed loses nothing, and counts as its creation. */
const withoutFailedCreations = (plan: Plan): Plan => ({
  ...plan,
  resources: plan.resources.map((resource) =>
    resource.action === "replace" && isFailedCreation(resource.urn, resource.before?.initErrors)
      ? { ...resource, action: "create", before: undefined }
      : resource,
  ),
});

const deviceCount = (devices: unknown): number =>
  Array.isArray(devices) ? devices.length : Number(devices !== undefined && devices !== null);

/** The outputs of a VM have all its devices, also those that were added by hand. */
const removedHardware = ({ resources }: Plan): readonly Violation[] =>
  resources.flatMap(({ urn, name, type, action, changed, before, after }): readonly Violation[] => {
    if (type !== resourceType.homeVm || action !== "update") return [];
    const removed = proxmoxDevices.filter(
      (kind) =>
        changed.includes(kind) &&
        deviceCount(after?.inputs[kind]) <
          deviceCount(before?.outputs?.[kind] ?? before?.inputs[kind]),
    );
    if (removed.length === 0) return [];
    const message = `removes devices from a VM (${removed.join(", ")}), which may have been added by hand`;
    return [{ rule: "hardware", resource: urn, name, message }];
  });

const fixedSettings = ({ resources }: Plan): readonly Violation[] =>
  resources.flatMap((resource) =>
    fixedInputChanges(resource).map((message) => violationOf("fixed-setting", resource, message)),
  );

function priceLosses(plan: Plan, today: string): readonly Violation[] {
  return plan.resources.flatMap((resource): readonly Violation[] => {
    const loss = priceLoss(resource, plan, today);
    if (loss === undefined) return [];
    if (loss === "unknown") {
      const message =
        "may lose the price of an older order: the price table lacks its old or its new price";
      return [violationOf("held-price", resource, message)];
    }
    const { heldEuros, newEuros } = loss;
    const [held, next, more] = [heldEuros, newEuros, newEuros - heldEuros].map((euros) =>
      euros.toFixed(2),
    );
    const message =
      resource.action === "delete"
        ? `loses the price of an older order, ${held} EUR a month; a new order costs ${next} EUR`
        : `loses the price of an older order: ${held} EUR a month become ${next} EUR, ${more} EUR more`;
    return [violationOf("held-price", resource, message)];
  });
}

interface Member {
  readonly controlPlane: ControlPlane;
  readonly outages: readonly Outage[];
}

const isChangedWithoutGate = ({ controlPlane, outages }: Member): boolean =>
  isReplacedOrDeleted(controlPlane.machine) || outages.some(({ isGated }) => !isGated);

function controlPlaneViolations(
  members: readonly Member[],
  isAfter: IsAfter,
): readonly Violation[] {
  const ungated = members.filter(isChangedWithoutGate);
  const restarts = ungated
    .filter(({ controlPlane }) => !isReplacedOrDeleted(controlPlane.machine))
    .map(({ controlPlane, outages }) => {
      const causes = outages.filter(({ isGated }) => !isGated).map(({ cause }) => cause);
      const message = `stops a control plane without a gate that waits for it: ${causes.join(", ")}`;
      return violationOf("ungated-restart", controlPlane.machine, message);
    });
  const names = ungated.map(({ controlPlane }) => controlPlane.name).join(", ");
  const several = ungated.map(({ controlPlane }) =>
    violationOf(
      "several-control-planes",
      controlPlane.machine,
      `the plan replaces, deletes or restarts several control planes without a gate: ${names}`,
    ),
  );

  const voters = members.filter(({ controlPlane }) => controlPlane.isVoter);
  const unavailable = largestOverlap(
    // The only member has no quorum to keep. Its gate waits until it is ready again.
    voters.flatMap(({ outages }) => outages).filter(({ isGated }) => voters.length > 1 || !isGated),
    isAfter,
  );
  const [available, required] = [voters.length - unavailable.length, majorityOf(voters)];
  const losesQuorum = unavailable.length > 0 && available < required;
  const causes = unavailable.map(({ voter, cause }) => `${voter} (${cause})`).join(", ");
  const quorum = voters
    .filter(({ controlPlane }) => unavailable.some(({ voter }) => voter === controlPlane.name))
    .map(({ controlPlane }) =>
      violationOf(
        "quorum",
        controlPlane.machine,
        `etcd can lose its quorum: ${available} of ${voters.length} voting members stay available, ` +
          `${required} are required. Unavailable at the same time: ${causes}`,
      ),
    );
  return [...(losesQuorum ? quorum : []), ...(ungated.length > 1 ? several : []), ...restarts];
}

/** The outages of one cluster, for the summary. */
export interface ClusterOutages {
  readonly name: string;
  readonly voters: number;
  readonly outages: readonly Outage[];
}

function membersByCluster(plan: Plan): ReadonlyMap<string, readonly Member[]> {
  const members = controlPlanes(plan).map((controlPlane) => ({
    controlPlane,
    outages: outagesOf(controlPlane),
  }));
  return Map.groupBy(members, ({ controlPlane }) => controlPlane.cluster);
}

export const clusterOutages = (plan: Plan): readonly ClusterOutages[] =>
  [...membersByCluster(withoutFailedCreations(plan))].map(([urn, members]) => ({
    name: urn.split("::").at(-1) ?? "",
    voters: members.filter(({ controlPlane }) => controlPlane.isVoter).length,
    outages: members.flatMap(({ outages }) => outages),
  }));

/**
 * All violations of a plan, the most severe first.
 *
 * @param today ISO 8601; new orders get the price of this day
 */
export function violations(planned: Plan, today: string): readonly Violation[] {
  const plan = withoutFailedCreations(planned);
  const order = stepOrder(plan);
  const ofClusters = [...membersByCluster(plan).values()].flatMap((members) =>
    controlPlaneViolations(members, order),
  );
  return [
    ...addressChanges(plan),
    ...ofClusters,
    ...lossesByEntry(plan),
    ...removedHardware(plan),
    ...fixedSettings(plan),
    ...priceLosses(plan, today),
  ].toSorted((first, second) => rules.indexOf(first.rule) - rules.indexOf(second.rule));
}
