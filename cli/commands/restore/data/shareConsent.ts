import { shareCheckLabel } from "../../../../platform/apps/model/shareChecks";
import { exportsOf, placeOf } from "../../../../config/model/storage/shares";
import { savedClaimName } from "../../../../config/model/storage/sharedVolume";
import type { DataContext } from "../../../backups/loss/loss";
import type { Recovery } from "../../../backups/loss/record";
import { namespaceOf } from "../../../stack/cluster/objects";
import { giveConsent } from "../../../stack/cluster/shareConsent";

/**
 * Lets the applications start on the shares that the plan calls lost: it has named what does not return. In a new
 * cluster, any other share only needs files, because it may lack the marks of the applications.
 */
export async function consentToShares(
  { cluster, settings }: DataContext,
  { lostShares = [], isNewCluster }: Recovery,
): Promise<void> {
  const consents = exportsOf(settings).flatMap((share) => {
    const isLost = lostShares.includes(placeOf(share));
    const consent = [savedClaimName(share), isLost ? "empty" : "surviving"] as const;
    return isLost || isNewCluster ? [consent] : [];
  });
  if (consents.length === 0) return;
  for (const list of await cluster.list("/api/v1/configmaps", { labelSelector: shareCheckLabel }))
    await giveConsent(cluster, namespaceOf(list), consents);
}
