import type { App } from "../model/app";
import { repositoryOf } from "../images/imageName";
import { appWarning, completeAppsOf, keyIn } from "./appEntries";
import type { Check } from "../../../config/checks/common/check";
import { type AppContainer, containersOf, isSetupStep } from "../model/containers";
import { mountsOf } from "../model/paths";
import { otherServers } from "../images/databaseImages";
import { isRedis } from "../images/knownImages";
import {
  databaseServersOf,
  engineOf,
  hasBackup,
  hasOtherUser,
} from "../../backups/model/databaseServers";
import { optionsOf } from "../../backups/model/dataPlace";

type Finding = readonly [key: string, cause: string, edit: string];

const scriptFix = "add a script to 'backupCopies' (docs/applications/volume-databases.md)";

/** Redis replaces its snapshot in one step, but not the several files of `appendonly`. */
export const isOtherServer = (container: AppContainer): boolean =>
  otherServers.test(repositoryOf(container.image)) ||
  (isRedis(container) && /appendonly\W+yes/.test(optionsOf(container)));

const serverFindings = (app: App): readonly Finding[] =>
  databaseServersOf(app).flatMap((server): readonly Finding[] => {
    const { container, engine, login } = server;
    if (hasOtherUser(app, server) && app.podSecurity === "restricted") {
      const cause = `user ${app.user} cannot read the files of this database server`;
      return [[keyIn(container, "user"), cause, "add 'podSecurity: baseline'"]];
    }
    // With a command of its own, the image may be a client.
    if (login.some((name) => /PASSWORD|METHOD/.test(name)) || container.command) return [];
    if (app.copyDatabases === false) return [];
    const variable = engine === "postgres" ? "POSTGRES_PASSWORD" : "MYSQL_ROOT_PASSWORD";
    const edit = `add the server's password to 'secrets' as ${variable}`;
    return [[keyIn(container, "secrets"), "it has no login to this database server", edit]];
  });

function containerFindings(app: App, container: AppContainer): readonly Finding[] {
  const mounts = mountsOf(app, container).filter((mount) => hasBackup(app, mount));
  const isCopied = Object.keys(app.backupCopies ?? {}).some((file) =>
    mounts.some(({ written }) => `${file}/`.startsWith(`${written}/`)),
  );
  if (mounts.length === 0 || isCopied) return [];
  const cause = "it reads the files of a running database server";
  if (engineOf(container) !== undefined)
    return app.copyDatabases === false
      ? [["copyDatabases", cause, `${scriptFix}, or remove the key`]]
      : [];
  // An image that is built from that of a server has its paths.
  const isBuiltFromServer =
    !containersOf(app).some(engineOf) &&
    mounts.some(({ target }) => /^\/var\/lib\/(mysql|postgresql)(\/|$)/.test(target));
  if (isOtherServer(container) || isBuiltFromServer) {
    const edit = `${scriptFix}, or list the volume in 'skipBackup',`;
    return [[keyIn(container, "image"), cause, edit]];
  }
  return [];
}

/** Warns of each database on a volume whose backup has no consistent copy. A ready-made application has its copies. */
export const databaseBackups: Check = (settings) =>
  (settings.appBackups === undefined ? [] : completeAppsOf(settings))
    .filter(({ entry }) => entry.use === undefined && entry.stopped !== true)
    .flatMap(({ path, app }) =>
      [
        ...serverFindings(app),
        ...containersOf(app).flatMap((container) =>
          isSetupStep(container) ? [] : containerFindings(app, container),
        ),
      ]
        .filter(([key], index, all) => all.findIndex(([other]) => other === key) === index)
        .map(([key, cause, edit]) =>
          appWarning(path, key, `the backup of '${app.name}' may be unusable: ${cause}`, edit),
        ),
    );
