import { FixableError } from "../../../base/fixableError";
import { type Json, objectAt } from "../../../base/json";
import type { PersistentVolumeClaim } from "../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../base/messageOf";
import { isMachineResource, resourceType } from "../../../base/pulumi/resourceTypes";
import { mayConnectTo } from "../../../config/run/simulatedRun";
import { uniqueBy } from "../../../base/uniqueBy";
import { hasVendor } from "../../../config/model/nodes/topology";
import { allowancesIn } from "../../../config/model/storage/allowanceQuota";
import {
  type Allowance,
  allowanceKey,
  allowanceLines,
  blockedRooms,
  type ClaimRoom,
  growingClaims,
  hetznerClassesOf,
  missingRooms,
  type NamespaceRoom,
} from "../../../config/model/storage/allowances";
import { isInCode, settingsPlace } from "../../../config/problems/wording";
import { allowanceQuotas, hetznerClasses, roomOfClaim } from "../../stack/cluster/hetznerClaims";
import { isDeleted, nameOf, qualifiedName, requestedSize } from "../../stack/cluster/objects";
import { isDisposableClass } from "../../stack/cluster/storageClasses";
import type { StackContext } from "../../stack/context";
import { isRetained, type Plan, type ResourceState } from "../guard/plan";
import { indented, type UpContext } from "./context";

/* The claims at Hetzner that exceed the allowance of their namespace. */

type Context = Pick<UpContext, "administrator" | "progress" | "settings" | "stack">;
type InCluster = Pick<StackContext, "cluster" | "settings">;

const manual = "docs/operate/operations.md#claims-without-an-allowance";

async function liveClaims(context: InCluster): Promise<readonly PersistentVolumeClaim[]> {
  const [classes, claims] = await Promise.all([
    hetznerClasses(context),
    context.cluster.list("/api/v1/persistentvolumeclaims"),
  ]);
  const counted = classes.filter((name) => !isDisposableClass(name));
  return claims.filter(
    (claim) => !isDeleted(claim) && counted.includes(roomOfClaim(claim).storageClass),
  );
}

const isIn = (rooms: readonly NamespaceRoom[], claim: PersistentVolumeClaim): boolean =>
  rooms.map(allowanceKey).includes(allowanceKey(roomOfClaim(claim)));

const claimList = (claims: readonly PersistentVolumeClaim[]): readonly string[] =>
  claims.map((claim) => indented(`${qualifiedName(claim)} (${requestedSize(claim)})`));

const fixText = ({ stack }: Context, missing: readonly NamespaceRoom[]): string =>
  [
    `delete unused ones (${manual}),`,
    `or set this in ${settingsPlace(stack)}:`,
    ...allowanceLines(missing, isInCode() ? "code" : "stack file").map(indented),
  ].join("\n");

/** After a deployment: a task with the lines that cover the existing claims. Empty if all have their allowance. */
export async function uncoveredClaimTasks(context: Context): Promise<readonly string[]> {
  if (!hasVendor(context.settings, "hetzner")) return [];
  try {
    const live = {
      cluster: (await context.administrator()).cluster.impatient,
      settings: context.settings,
    };
    const [claims, quotas] = await Promise.all([liveClaims(live), allowanceQuotas(live.cluster)]);
    const missing = missingRooms(claims.map(roomOfClaim), quotas.flatMap(allowancesIn));
    if (missing.length === 0) return [];
    const lines = [
      "These claims at Hetzner exceed their allowance. They stay usable, but the budget lacks",
      "their cost, and their namespace gets no new or larger claim:",
      ...claimList(claims.filter((claim) => isIn(missing, claim))),
      `Fix: ${fixText(context, missing)}`,
    ];
    return [lines.join("\n")];
  } catch (error) {
    return [`The allowances of the claims at Hetzner are not checked: ${messageOf(error)}`];
  }
}

const claimIn = (state: ResourceState | undefined): PersistentVolumeClaim =>
  objectAt((state?.inputs ?? {}) as Json);

const plannedAllowances = ({ resources }: Plan): readonly Allowance[] =>
  resources
    .filter(({ urn }) => urn.includes(resourceType.hetznerAllowances))
    .flatMap(({ after }) => allowancesIn(after?.inputs));

const accessTypes: readonly string[] = [
  resourceType.configurationApply,
  resourceType.firewall,
  resourceType.firewallAttachment,
  resourceType.kubernetesProvider,
];

const mayRepairAccess = ({ resources }: Plan): boolean =>
  resources.some(
    (resource) =>
      resource.action !== "same" &&
      (accessTypes.includes(resource.type) || isMachineResource(resource)),
  );

/**
 * @returns none before the first deployment, and if the plan may repair a cluster that does not respond
 * @throws FixableError if the claims cannot be read otherwise
 */
async function claimsBefore(
  context: Context,
  plan: Plan,
): Promise<readonly PersistentVolumeClaim[]> {
  const { settings, stack } = context;
  const hasCluster = plan.resources.some(
    ({ type, action }) => type.startsWith("kubernetes:") && action !== "create",
  );
  if (!hasCluster) return [];
  try {
    const { cluster, controlPlanes } = await context.administrator();
    if (!controlPlanes.every(({ address }) => mayConnectTo(`https://${address}`))) return [];
    return await liveClaims({ cluster: cluster.impatient, settings });
  } catch (error) {
    const problem = `${stack}: cannot read whether its claims at Hetzner leave room for a new or larger one: ${messageOf(error)}`;
    if (!mayRepairAccess(plan))
      throw new FixableError(`${problem}\nNothing was deployed`, `hybrid doctor --stack ${stack}`, {
        cause: error,
      });
    context.progress.say(`warning: ${problem}`);
    return [];
  }
}

const claimRoom = (claim: PersistentVolumeClaim): ClaimRoom => ({
  ...roomOfClaim(claim),
  name: nameOf(claim),
});

/**
 * The preview does not know a claim that only the cluster has, such as that of a removed volume.
 *
 * @throws FixableError if such claims take the room of one that the plan creates or enlarges
 */
export async function requireRoomForClaims(context: Context, plan: Plan): Promise<void> {
  const ofPlan = plan.resources.filter(({ type }) => type === resourceType.claim);
  const changed = ofPlan
    .filter(({ action }) => action !== "same" && action !== "delete")
    .map(({ after }) => claimIn(after))
    .filter((claim) =>
      hetznerClassesOf(context.settings).includes(roomOfClaim(claim).storageClass),
    );
  if (changed.length === 0) return;
  const live = await claimsBefore(context, plan);
  const deleted = ofPlan
    .filter((resource) => resource.action === "delete" && !isRetained(resource))
    .map(({ before }) => qualifiedName(claimIn(before)));
  const kept = live.filter((claim) => !deleted.includes(qualifiedName(claim)));
  const [existing, wanted] = [kept.map(claimRoom), changed.map(claimRoom)];
  const missing = blockedRooms(existing, wanted, plannedAllowances(plan));
  if (missing.length === 0) return;
  const all = uniqueBy([...kept, ...changed], qualifiedName);
  const refused = growingClaims(existing, wanted)
    .filter((claim) => missing.map(allowanceKey).includes(allowanceKey(claim)))
    .map(({ namespace, name }) => `${namespace}/${name}`);
  throw new FixableError(
    [
      `${refused.join(", ")}: the cluster would refuse this, because these claims exceed their allowance:`,
      ...claimList(all.filter((claim) => isIn(missing, claim))),
      "Nothing was deployed",
    ].join("\n"),
    fixText(context, missing),
  );
}
