import { appFinding } from "../../../config/problems/finding";
import type { ResolvedApp } from "../model/app";
import { sharedDirectoriesOf, shareNodesOfApp } from "../model/sharedDirectories";
import type { Exports } from "../../../config/model/storage/shares";
import { engineOf } from "../../backups/model/databaseServers";
import { volumeOf } from "../../backups/model/volumeOf";
import { isOtherServer } from "./databaseWarnings";
import { containersOf, isSetupStep } from "../model/containers";
import { mountsOf } from "../model/paths";
import type { App } from "../model/apps";
import { entryOf } from "../model/readyMadeSettings";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { appProblem, appWarning, completeAppsOf } from "./appEntries";
import type { Check } from "../../../config/checks/common/check";

/** The paths of `shared` that have files of a database. */
function databasePaths(app: App): readonly string[] {
  const files = [...(app.sqlite ?? []), ...Object.keys(app.backupCopies ?? {})];
  const ofServers = containersOf(app)
    .filter(
      (container) =>
        !isSetupStep(container) && (engineOf(container) !== undefined || isOtherServer(container)),
    )
    .flatMap((container) => mountsOf(app, container))
    .filter(({ target }) =>
      /^\/(var\/lib|bitnami|data(\/db)?$|usr\/share\/\w+\/data)/.test(target),
    );
  return [
    ...files.map((file) => volumeOf(file, { ...app.volumes, ...app.shared })),
    ...ofServers.map(({ source }) => source?.path),
  ].flatMap((path) => path ?? []);
}

/** A leak is refused. Any other risk depends on the files in the share, which the first start checks. */
const risksOf = ({ path, entry, app }: ResolvedApp): readonly Problem[] =>
  Object.keys(app.shared ?? {}).flatMap((mountPath): readonly Problem[] => {
    const own = entryOf(entry)?.shareRisk?.(mountPath);
    const cleaning = {
      reason: `'${app.name}' deletes files there, also those that it did not create`,
      edit: "keep your own files out of it, or choose another path",
    };
    const isCleaned = app.cleanedShares?.[mountPath]?.includes(mountPath);
    const risk = isCleaned && !own?.isLeak ? cleaning : own;
    if (risk === undefined) return [];
    const message = `${mountPath} is unsafe for your files: ${risk.reason}`;
    const problem = appProblem(path, "shared", message, risk.edit);
    return own?.isLeak
      ? [{ ...problem, finding: appFinding("shares-are-not-served", app.name, mountPath) }]
      : [{ ...problem, isWarning: true }];
  });

function problemsOf({ path, entry, app }: ResolvedApp, exports: Exports): readonly Problem[] {
  const { replacedVolumes = [] } = app;
  const databases = databasePaths(app);
  const unconfirmable = (entry.copiedToShare ?? []).filter(
    (directory) => !replacedVolumes.includes(directory) && !app.cleanedShares?.[directory],
  );
  return [
    ...sharedDirectoriesOf(app, exports).flatMap(({ mountPath, share, storage, directory }) => {
      const replaces = replacedVolumes.includes(mountPath);
      const refuse = (message: string, edit: string) => appProblem(path, "shared", message, edit);
      if (share !== undefined && !Object.hasOwn(exports.shares ?? {}, share)) {
        const names = Object.keys(exports.shares ?? {}).join(", ");
        return refuse(
          `expected a name in hybrid:shares (${names}), got ${formatValue(share)}`,
          "correct the name",
        );
      }
      if (directory.split("/").includes(".."))
        return refuse(
          `expected a directory in the share, got ${formatValue(directory)}`,
          "remove '..'",
        );
      if (replaces && storage?.readOnly) {
        return refuse(
          `expected a writable share for the volume ${mountPath}, got ${formatValue(share)}`,
          "mount that share at another path",
        );
      }
      if (!databases.includes(mountPath)) {
        const message = `${mountPath} needs an export with no_root_squash, because '${app.name}' sets the owners of its files`;
        const edit = "export it so (docs/applications/data.md#an-nfs-export), or keep the volume";
        return replaces && app.user === 0 && storage?.server !== undefined
          ? appWarning(path, "shared", message, edit)
          : [];
      }
      const problem = appProblem(
        path,
        "shared",
        `expected a path without a database, got ${formatValue(mountPath)}; ${storage?.node === undefined ? "a database on NFS can be corrupted" : "only the backup of a volume has a consistent copy of it"}`,
        "keep that path on a volume, and share only the directories with your files,",
      );
      return {
        ...problem,
        finding: appFinding("databases-are-not-on-shares", app.name, mountPath),
      };
    }),
    ...unconfirmable.map((directory) =>
      appWarning(
        path,
        "copiedToShare",
        `expected the path of a ready-made volume that 'shared' replaces, got ${formatValue(directory)}`,
        "correct or remove the path",
      ),
    ),
  ];
}

/** A share on a machine is not served to other nodes. */
function nodeProblems({ path, app }: ResolvedApp, exports: Exports): readonly Problem[] {
  const [node, other] = shareNodesOfApp(app, exports);
  if (node === undefined || app.site !== "home") return [];
  if (other !== undefined) {
    const message = `expected shares of one machine, got shares of ${node} and ${other}`;
    return [appProblem(path, "shared", message, "keep only the directories of one of them")];
  }
  if (app.node === node && app.gpu !== true) return [];
  const [key, found] = app.gpu === true ? ["gpu", "a VM with a GPU"] : ["node", app.node];
  const message = `expected ${node}, which has its share, got ${found}; other nodes cannot mount that share`;
  const edit = `remove '${key}', or name directories of another share in 'shared', or none with 'shared: {}',`;
  return [appProblem(path, key, message, edit)];
}

/** Checks the shares that applications name, and keeps databases off them. */
export const appShares: Check = (settings) =>
  completeAppsOf(settings).flatMap((app) => [
    ...problemsOf(app, settings as Exports),
    ...nodeProblems(app, settings as Exports),
    ...risksOf(app),
  ]);
