import { posix } from "node:path";
import { uniqueBy } from "../../base/uniqueBy";
import type { AnyShare } from "../../sections/sharedStorage";
import { sharedClaimName } from "../storage/sharedVolume";
import type { App } from "./app";
import { isOnMachine, type MachineShare, shareName } from "../storage/machineShares";
import { type Exports, named, sharedDirectoriesOf } from "../storage/sharedDirectories";

/* The shares of a stack, and what is backed up of them. */

export { type Exports, sharedDirectoriesOf };

export const distinctExports = <One extends AnyShare>(all: readonly One[]): readonly One[] =>
  uniqueBy(all, sharedClaimName);

export const exportsOf = ({ sharedStorage, shares = {} }: Exports): readonly AnyShare[] => [
  ...(sharedStorage ? [sharedStorage] : []),
  ...Object.entries(shares).flatMap(([name, share]) => named(name, share) ?? []),
];

export const machineSharesOf = (exports: Exports): readonly MachineShare[] =>
  exportsOf(exports).filter(isOnMachine);

/** Whether `hybrid:backup` covers it. backups/shareBackups.ts decides which of its directories. */
export const wantsBackup = ({ backup, readOnly }: AnyShare): boolean => backup ?? !readOnly;

/** Names it for the owner. On a machine, that does not change with the disk or the node. */
export const placeOf = (share: AnyShare): string =>
  isOnMachine(share)
    ? posix.join(shareName(share), share.directory ?? ".")
    : `${share.server}:${share.path}`;

export const directoryIn = (share: AnyShare, directory: string): AnyShare =>
  isOnMachine(share)
    ? { ...share, directory: posix.join(directory, ".") }
    : { ...share, path: posix.join(share.path ?? "", directory) };

type Sharer = Pick<App, "shared" | "replacedVolumes" | "skipBackup">;

/** The directories that have the backup of the volume that they replace, each as an export of its own. */
export const inheritedBackupsOf = (
  app: Sharer,
  exports: Exports,
): readonly (AnyShare & { readonly mountPath: string })[] =>
  sharedDirectoriesOf(app, exports).flatMap(({ mountPath, storage, directory }) =>
    storage &&
    !storage.backup &&
    app.replacedVolumes?.includes(mountPath) &&
    !app.skipBackup?.includes(mountPath)
      ? { mountPath, ...(directory === "." ? storage : directoryIn(storage, directory)) }
      : [],
  );
