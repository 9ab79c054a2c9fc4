import { featureFile } from "../../../platform/plans/featureFile";
import { messageOf } from "../../../base/messageOf";
import type { Settings } from "../../../config/sections/settings";
import { appVolumes } from "../volumes/volumes";
import { foundClaims } from "./claims/holders";
import type { BackupContext, Holder, HolderSearch } from "./holder";
import { platform } from "./platform";
import { state } from "./state";

const ofCore: readonly HolderSearch[] = [state, platform, appVolumes, foundClaims];

/** The searches of the core, and of the features that are on. */
export const searchesOf = ({ features = [] }: Settings): readonly HolderSearch[] => [
  ...ofCore,
  ...features.flatMap(
    ({ key }) => (featureFile(key, "backup") as readonly HolderSearch[] | undefined) ?? [],
  ),
];

export interface FoundHolders {
  readonly holders: readonly Holder[];
  /** The whole shares that an application mounts. Their backups belong to another owner. */
  readonly shares?: readonly Holder[];
  /** For each search that has failed, what it looks for and the cause. */
  readonly failures: readonly string[];
}

/** The holders of some owners; of all, if none is named. A search that fails does not stop the others. */
export async function findHolders(
  context: BackupContext,
  owners: readonly string[] = [],
  searches = searchesOf(context.settings),
): Promise<FoundHolders> {
  const failures: string[] = [];
  const found = searches.map(({ what, find }) =>
    find(context, owners.length === 1 ? owners[0] : undefined).catch((error: unknown) => {
      failures.push(`${what}: ${messageOf(error)}`);
      return [];
    }),
  );
  const holders = (await Promise.all(found))
    .flat()
    .filter(({ owner }) => owners.length === 0 || owners.includes(owner));
  context.interruption.throwIfAborted();
  return { holders, failures };
}
