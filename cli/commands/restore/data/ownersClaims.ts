import { typesOfUrn } from "../../../../config/base/pulumi/urn";
import type { DataContext } from "../../../backups/loss/loss";
import type { ProgramObject } from "../../../backups/loss/store";
import { liftLimits } from "../../../backups/recovery/room";

const claimingKinds = ["Release", "StatefulSet", "PersistentVolumeClaim"];

/** The components of `hybrid` bring their own allowances. */
const isOfOwner = ({ urn }: ProgramObject): boolean => !/(^|\$)hybrid:/.test(typesOfUrn(urn));

/**
 * Makes room for whatever the owner's charts and code claim in one deployment. No backup lists the claim of a hook.
 *
 * @returns whether a namespace lacked the room
 */
export function makeRoomForOwner(
  context: DataContext,
  deployed: readonly ProgramObject[],
): Promise<boolean> {
  const namespaces = deployed
    .filter((object) => isOfOwner(object) && claimingKinds.includes(object.kind))
    .map(({ namespace }) => namespace)
    // A preview does not know each name.
    .filter((namespace) => /^[a-z0-9-]+$/.test(namespace));
  const created = deployed.flatMap(({ createdNamespace }) => createdNamespace ?? []);
  return liftLimits(context, [...new Set(namespaces)], created);
}
