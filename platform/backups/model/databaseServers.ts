import { type AppContainer, containersOf, isSetupStep } from "../../apps/model/containers";
import { type ChosenMount, isFileKey, mountsOf } from "../../apps/model/paths";
import { portsOf } from "../../../config/model/network/ports";
import type { App } from "../../apps/model/apps";
import { variablesOf } from "../../apps/model/variables";
import { databasePorts, officialFamilyOf } from "../../apps/images/databaseImages";
import {
  type DataPlace,
  dataPlaceIn,
  type LostPlace,
  lostPlaceIn,
  mountAbove,
  optionsOf,
  type ServerContainer,
  startsServer,
  statedDirectoryOf,
} from "./dataPlace";

/* The database servers in the containers of an application, of whose data directories a backup takes a copy. */

const logins = {
  postgres: /^POSTGRES_(USER|PASSWORD|HOST_AUTH_METHOD)(_FILE)?$/,
  mysql: /^(FILE__)?(MARIADB|MYSQL)_(USER|(ALLOW_EMPTY_)?(ROOT_)?PASSWORD)(_FILE)?$/,
} as const;

/** `PGPORT=5433`, `--port 5433` or `-p5433`. It captures the port. */
const portOption =
  /(?:^| )(?:CLI_OPTS=)?(?:PGPORT=|MYSQL_TCP_PORT=|(?:--)?port=|--port |-[pP] ?)(\d+)\b/;

const usualDataDirectory = /^\/(var\/lib\/(mysql|postgresql)|bitnami)/;

export type DatabaseEngine = keyof typeof logins;

export interface DatabaseServer {
  readonly container: AppContainer;
  /** `mysql` includes MariaDB. */
  readonly engine: DatabaseEngine;
  readonly port: number;
  /** The names of its variables that tell how to log in. */
  readonly login: readonly string[];
  /** Paths of the application, each with its volume. Its data directory is one of them, or below one. */
  readonly places: readonly { readonly path: string; readonly volume: string }[];
  /** The backup fails if the server answers, and `places` has no data directory. */
  readonly needsData: boolean;
}

export const engineOf = ({ image }: Pick<AppContainer, "image">): DatabaseEngine | undefined =>
  (["postgres", "mysql"] as const).find((engine) => engine === officialFamilyOf(image));

export const hasBackup = (app: App, { source }: ChosenMount): boolean =>
  source?.key === "volumes" && app.skipBackup?.includes(source.path) !== true;

/** A container of an entry, as the judge of data directories reads it. */
const serverOf = (app: App, container: AppContainer): ServerContainer<ChosenMount> => ({
  ...container,
  settings: [
    container,
    container.inheritEnv ? [app.env, app.secrets] : [],
    app.files,
    app.templates,
  ],
  mounts: mountsOf(app, container).filter(({ source }) => !source || !isFileKey(source.key)),
});

/** Where a database server keeps its data. Undefined unless its image or its options prove that. */
export const dataPlaceOf = (
  app: App,
  container: AppContainer,
): DataPlace<ChosenMount> | undefined =>
  isSetupStep(container) ? undefined : dataPlaceIn(serverOf(app, container));

/** The place of data that a restart loses. The database of a job is not meant to outlast its run. */
export const lostPlaceOf = (app: App, container: AppContainer): LostPlace | undefined =>
  isSetupStep(container) || app.schedule !== undefined
    ? undefined
    : lostPlaceIn(serverOf(app, container));

/** Not for a client beside a server, and not for data that the owner keeps out of the backup. */
function needsData(app: App, container: AppContainer): boolean {
  if (lostPlaceOf(app, container)) return true;
  const place = dataPlaceOf(app, container);
  if (place) return place.mount !== undefined && hasBackup(app, place.mount);

  // The data directory is unknown.
  const isLeftOut = mountsOf(app, container)
    .filter(({ target }) => usualDataDirectory.test(target))
    .some((mount) => !hasBackup(app, mount));
  if (isLeftOut) return false;
  const isOnlyContainer = app.containers.length === 0;
  return isOnlyContainer || startsServer(container);
}

/** The stated data directory, or else each mount. Only those with a backup count. */
function placesOf(app: App, container: AppContainer): DatabaseServer["places"] {
  const mounts = mountsOf(app, container);
  const placeIn = ({ written, source }: ChosenMount, below = "") => ({
    path: written + below,
    volume: source?.path ?? written,
  });
  const directory = statedDirectoryOf(container);
  if (directory === undefined || lostPlaceOf(app, container)) {
    return mounts.filter((mount) => hasBackup(app, mount)).map((mount) => placeIn(mount));
  }
  const mount = mountAbove(mounts, directory);
  if (mount === undefined || !hasBackup(app, mount)) return [];
  return [placeIn(mount, directory.slice(mount.target.length))];
}

function portOf(app: App, container: AppContainer, usual: number): number {
  const stated = Number(portOption.exec(optionsOf(container))?.[1]);
  if (stated >= 1 && stated <= 65535) return stated;
  if (container.role !== "main") return container.port ?? usual;
  const declared = portsOf(app).map(({ port }) => port);
  if (declared.includes(usual)) return usual;
  return declared[0] ?? usual;
}

/** The servers that mount a volume with a backup. */
export const databaseServersOf = (app: App): readonly DatabaseServer[] =>
  containersOf(app).flatMap((container) => {
    const engine = engineOf(container);
    if (engine === undefined || isSetupStep(container)) return [];
    const places = placesOf(app, container);
    if (places.length === 0) return [];
    const login = variablesOf(app, container)
      .map(({ name }) => name)
      .filter((name) => logins[engine].test(name));
    const port = portOf(app, container, databasePorts[engine]);
    return { container, engine, port, login, places, needsData: needsData(app, container) };
  });

/** The servers of whose data directories a backup takes a copy. */
export const copiedServersOf = (app: App): readonly DatabaseServer[] =>
  app.copyDatabases === false ? [] : databaseServersOf(app);

/** Only its own user and root can read the data directory of a server. */
export const hasOtherUser = (app: App, { container: { user = app.user } }: DatabaseServer) =>
  user !== app.user && app.user !== 0;

/** The application as its backups and restores run: as root, if a server needs that and the namespace allows it. */
export function withBackupUser(app: App): App {
  if (app.podSecurity === "restricted") return app;
  const needsRoot = databaseServersOf(app).some((server) => hasOtherUser(app, server));
  return needsRoot ? { ...app, user: 0 } : app;
}
