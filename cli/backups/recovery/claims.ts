import { nodeAnnotation } from "../../../platform/backups/components/claims/search";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { mergeJson, objectAt } from "../../../base/json";
import { fieldManager } from "../../../base/kubernetes/fieldManager";
import { parseQuantity } from "../../../base/quantity";
import { uniqueBy } from "../../../base/uniqueBy";
import { allowancesOf } from "../../../platform/apps/model/allowances";
import { hetznerClasses, roomOfClaim } from "../../stack/cluster/hetznerClaims";
import {
  nameOf,
  namespaceOf,
  qualifiedName,
  requestedSize,
  storageClassOf,
} from "../../stack/cluster/objects";
import { storageClassesPath } from "../../stack/cluster/storageClasses";
import type { DataContext } from "../loss/loss";
import { createIfMissing, type Manifest } from "../loss/manifest";
import type { LostClaim, Recovery } from "../loss/record";
import { claimSettings } from "./claimSettings";
import { fitted } from "./offeredDisks";
import { createInRoom, hasRaisedQuota, makeRoom, releaseRoom } from "./room";
import { isSharedClaim } from "./sharedExport";

/* The claims that a restore creates again, or lets others create. */

/** The program cannot raise the size of a claim that is not bound yet. */
function withStatedSize({ settings }: DataContext, claim: Manifest): Manifest {
  const { value = 0 } =
    claimSettings(settings).find((setting) => setting.claim === qualifiedName(claim.object)) ?? {};
  const former = parseQuantity(requestedSize(claim.object)) ?? 0;
  if (Number(value) * 2 ** 30 <= former) return claim;
  const spec = { resources: { requests: { storage: `${value}Gi` } } };
  return { ...claim, object: objectAt(mergeJson(claim.object, { spec })) };
}

/**
 * Creates a claim again, with the default StorageClass if the cluster lacks its own.
 *
 * @param isPinned to its former node, so that claims which are restored one by one can serve one pod
 */
export async function createClaim(
  context: DataContext,
  claim: LostClaim,
  isPinned: boolean,
): Promise<void> {
  const hasClass =
    isSharedClaim(claim.object) ||
    (await context.cluster.find(`${storageClassesPath}/${storageClassOf(claim.object)}`)) !==
      undefined;
  const hasNode = allNodes(context.settings).some(({ name }) => name === claim.node);
  const changes = hasClass
    ? {
        metadata: { annotations: { ...(isPinned && hasNode && { [nodeAnnotation]: claim.node }) } },
      }
    : { spec: { storageClassName: null } };
  const sized = withStatedSize(context, claim);
  await createInRoom(context, { ...sized, object: objectAt(mergeJson(sized.object, changes)) });
}

/** The lost ones, and those of surviving disks at Hetzner. */
const claimsOf = ({ claims, rebound = [] }: Recovery): readonly Manifest[] =>
  uniqueBy([...claims, ...rebound], ({ path }) => path);

/** A chart can bring its own class of Hetzner's driver together with its claims. */
const classesOfDisks = ({ rebound = [] }: Recovery): readonly string[] =>
  rebound.map(({ object }) => roomOfClaim(object).storageClass).filter(Boolean);

/** If the program has not created such a claim, it has left the stack file or the code. */
const isOfProgram = ({ manager }: Manifest): boolean => manager === fieldManager;

/**
 * Makes room for each claim of the recovery that is not back yet.
 *
 * @param namespace by default all
 * @returns whether a namespace lacked the room
 */
export function makeRoomFor(
  context: DataContext,
  recovery: Recovery,
  namespace?: string,
): Promise<boolean> {
  const claims = claimsOf(recovery)
    .filter(({ object }) => namespace === undefined || namespaceOf(object) === namespace)
    .map((claim) => withStatedSize(context, fitted(claim, recovery.volumes)));
  return makeRoom(context, claims, classesOfDisks(recovery));
}

/**
 * Creates the namespaces without an allowance in which a chart, an operator or Flux claims volumes at Hetzner. They
 * then get their room before the first deployment: Helm would wait for a refused claim until its timeout.
 */
export async function createUncoveredNamespaces(
  context: DataContext,
  recovery: Recovery,
): Promise<void> {
  const classes = [...(await hetznerClasses(context)), ...classesOfDisks(recovery)];
  const covered = allowancesOf(context.settings).map(({ namespace }) => namespace);
  const names = claimsOf(recovery)
    .filter((claim) => !isOfProgram(claim))
    .map(({ object }) => roomOfClaim(object))
    .filter(
      ({ namespace, storageClass }) =>
        classes.includes(storageClass) && !covered.includes(namespace),
    )
    .map(({ namespace }) => namespace);
  for (const namespace of recovery.namespaces.filter(({ object }) =>
    names.includes(nameOf(object)),
  ))
    await createIfMissing(context, namespace);
}

/** Creates the missing claims of surviving disks that no allowance covers: Flux can come after the restore, and its room. */
export async function claimUncoveredDisks(context: DataContext, recovery: Recovery): Promise<void> {
  // Afterwards, only a namespace without cover has a raised quota.
  await releaseRoom(context);
  await makeRoomFor(context, recovery);
  for (const claim of (recovery.rebound ?? []).filter((rebound) => !isOfProgram(rebound))) {
    if (await hasRaisedQuota(context.cluster, namespaceOf(claim.object)))
      await createInRoom(context, fitted(claim, recovery.volumes));
  }
}
