import { posix } from "node:path";
import type { Settings } from "../schema";
import type { Share, SharedStorage } from "../sharedStorageSchema";
import { sharedClaimName } from "../sharedVolume";
import type { App } from "./app";
import { isOnMachine, type MachineShare, shareName } from "./machineShares";
import { appsIn } from "./resolved";

/* The shares of a stack, and the directories that applications have in them. */

export interface Exports {
  readonly sharedStorage?: SharedStorage | undefined;
  readonly shares?: Readonly<Record<string, Share>> | undefined;
}

/** One entry of `shared`. */
export interface SharedDirectory {
  readonly mountPath: string;
  /** The name before the colon. Without `hybrid:shares`, a colon is part of the directory. */
  readonly share: string | undefined;
  /** Undefined if the stack lacks it, which the checks refuse. */
  readonly storage: Share | undefined;
  readonly directory: string;
}

/** The checks also pass the invalid entries of `hybrid:shares`, which are undefined. */
const named = (name: string, share: Share | undefined): Share | undefined =>
  share?.node === undefined ? share : { ...share, name };

export const sharedDirectoriesOf = (
  { shared = {} }: Pick<App, "shared">,
  { sharedStorage, shares }: Exports,
): readonly SharedDirectory[] =>
  Object.entries(shared).map(([mountPath, written]) => {
    const [, share, below = ""] = (shares && /^([a-z\d-]+):\/*(.*)$/.exec(written)) ?? [];
    if (share === undefined)
      return { mountPath, share, storage: sharedStorage, directory: written };
    const storage = Object.hasOwn(shares ?? {}, share) ? shares?.[share] : undefined;
    return { mountPath, share, storage: named(share, storage), directory: below || "." };
  });

/** The machines that have its shared directories. The checks allow one. */
export const shareNodesOfApp = (app: Pick<App, "shared">, exports: Exports): readonly string[] => [
  ...new Set(sharedDirectoriesOf(app, exports).flatMap(({ storage }) => storage?.node ?? [])),
];

export const distinctExports = <One extends Share>(all: readonly One[]): readonly One[] => [
  ...new Map(all.map((one) => [sharedClaimName(one), one])).values(),
];

export const exportsOf = ({ sharedStorage, shares = {} }: Exports): readonly Share[] => [
  ...(sharedStorage ? [sharedStorage] : []),
  ...Object.entries(shares).flatMap(([name, share]) => named(name, share) ?? []),
];

export const machineSharesOf = (exports: Exports): readonly MachineShare[] =>
  exportsOf(exports).filter(isOnMachine);

export const savedExportsOf = (exports: Exports): readonly Share[] =>
  distinctExports(exportsOf(exports).filter(({ backup }) => backup));

/** Names it for the owner. On a machine, that does not change with the disk or the node. */
export const placeOf = (share: Share): string =>
  isOnMachine(share)
    ? posix.join(shareName(share), share.directory ?? ".")
    : `${share.server}:${share.path}`;

const directoryIn = (share: Share, directory: string): Share =>
  isOnMachine(share)
    ? { ...share, directory: posix.join(directory, ".") }
    : { ...share, path: posix.join(share.path ?? "", directory) };

type Sharer = Pick<App, "shared" | "replacedVolumes" | "skipBackup">;

/** The directories that have the backup of the volume that they replace, each as an export of its own. */
export const inheritedBackupsOf = (
  app: Sharer,
  exports: Exports,
): readonly (Share & { readonly mountPath: string })[] =>
  sharedDirectoriesOf(app, exports).flatMap(({ mountPath, storage, directory }) =>
    storage &&
    !storage.backup &&
    app.replacedVolumes?.includes(mountPath) &&
    !app.skipBackup?.includes(mountPath)
      ? { mountPath, ...(directory === "." ? storage : directoryIn(storage, directory)) }
      : [],
  );

/** All that the stack file has backed up of its exports. Each has a claim of its own. */
export const savedDirectoriesOf = (settings: Settings): readonly Share[] => [
  ...savedExportsOf(settings),
  ...appsIn(settings).flatMap((app) => inheritedBackupsOf(app, settings)),
];
