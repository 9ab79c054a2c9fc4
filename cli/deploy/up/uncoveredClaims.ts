import { FixableError } from "../../../config/base/fixableError";
import { type Json, objectAt } from "../../../config/base/json";
import type { PersistentVolumeClaim } from "../../../config/base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../config/base/messageOf";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { hasVendor } from "../../../config/model/nodes/topology";
import { allowancesIn } from "../../../config/model/storage/allowanceQuota";
import {
  type Allowance,
  allowanceKey,
  allowanceLines,
  hetznerClassesOf,
  missingRooms,
  type NamespaceRoom,
} from "../../../config/model/storage/allowances";
import { uniqueBy } from "../../base/uniqueBy";
import { allowanceQuotas, hetznerClasses, roomOfClaim } from "../../stack/cluster/hetznerClaims";
import { isDeleted, qualifiedName, requestedSize } from "../../stack/cluster/objects";
import { isDisposableClass } from "../../stack/cluster/storageClasses";
import type { StackContext } from "../../stack/context";
import { isRetained, type Plan, type ResourceState } from "../guard/plan";
import { indented, type UpContext } from "./context";

/* The claims at Hetzner that exceed the allowance of their namespace. */

type Context = Pick<UpContext, "administrator" | "settings" | "stack">;
type InCluster = Pick<StackContext, "cluster" | "settings">;

const manual = "docs/operate/allowances.md#claims-without-an-allowance";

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
    `or set this in Pulumi.${stack}.yaml:`,
    ...allowanceLines(missing).map(indented),
  ].join("\n");

async function inCluster({ administrator, settings }: Context): Promise<InCluster> {
  return { cluster: (await administrator()).cluster.impatient, settings };
}

/** After a deployment: a task with the lines that cover the existing claims. Empty if all have their allowance. */
export async function uncoveredClaimTasks(context: Context): Promise<readonly string[]> {
  if (!hasVendor(context.settings, "hetzner")) return [];
  try {
    const live = await inCluster(context);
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
  // Without an answer, the deployment itself reports the refusal. A new cluster has no claims.
  const live = await inCluster(context)
    .then(liveClaims)
    .catch(() => []);
  const deleted = ofPlan
    .filter((resource) => resource.action === "delete" && !isRetained(resource))
    .map(({ before }) => qualifiedName(claimIn(before)));
  const kept = live.filter((claim) => !deleted.includes(qualifiedName(claim)));
  const growing = changed.filter((claim) => {
    const former = kept.find((candidate) => qualifiedName(candidate) === qualifiedName(claim));
    return former === undefined || roomOfClaim(claim).totalGiB > roomOfClaim(former).totalGiB;
  });
  const all = uniqueBy([...kept, ...growing], qualifiedName);
  // The pack judges the claims of the plan alone, whose namespace a preview may not know.
  const missing = missingRooms(all.map(roomOfClaim), plannedAllowances(plan)).filter((room) =>
    [growing, kept].every((claims) => claims.some((claim) => isIn([room], claim))),
  );
  if (missing.length === 0) return;
  const refused = growing.filter((claim) => isIn(missing, claim)).map(qualifiedName);
  throw new FixableError(
    [
      `${refused.join(", ")}: the cluster would refuse this, because these claims exceed their allowance:`,
      ...claimList(all.filter((claim) => isIn(missing, claim))),
      "Nothing was deployed",
    ].join("\n"),
    fixText(context, missing),
  );
}
