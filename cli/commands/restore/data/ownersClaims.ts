import { typesOfUrn } from "../../../../base/pulumi/urn";
import type { DataContext } from "../../../backups/loss/loss";
import type { ProgramObject } from "../../../backups/loss/store";
import { liftLimits } from "../../../backups/recovery/room";

const isOfOwner = ({ urn }: ProgramObject): boolean => !/(^|\$)hybrid:/.test(typesOfUrn(urn));

/**
 * Makes room for whatever the owner's code, charts and chart values claim in one deployment. No backup lists the claim
 * of a hook, and a chart can claim in any namespace. The components of `hybrid` bring their own allowances.
 *
 * @returns whether a namespace lacked the room
 */
export async function makeRoomForOwner(
  context: DataContext,
  deployed: readonly ProgramObject[],
): Promise<boolean> {
  const ofOwner = deployed.filter(isOfOwner);
  const hasOverrides = Object.keys(context.settings.helmValues).length > 0;
  if (ofOwner.length === 0 && !hasOverrides) return false;
  const created = ofOwner
    .flatMap(({ createdNamespace }) => createdNamespace ?? [])
    // A preview does not know each name.
    .filter((namespace) => /^[a-z0-9-]+$/.test(namespace));
  return liftLimits(context, created);
}
