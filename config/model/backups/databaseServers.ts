import { isWithin } from "../../../catalog/apps/foreignFiles";
import { type AppContainer, containersOf, isSetupStep } from "../apps/containers";
import { type ChosenMount, mountsOf } from "../apps/paths";
import { portsOf } from "../apps/ports";
import type { App } from "../apps/apps";
import { variablesOf } from "../apps/variables";
import { databasePorts, layoutOf, officialFamilyOf } from "../images/databaseImages";

/* The database servers in the containers of an application, of whose data directories a backup takes a copy. */

const logins = {
  postgres: /^POSTGRES_(USER|PASSWORD|HOST_AUTH_METHOD)(_FILE)?$/,
  mysql: /^(FILE__)?(MARIADB|MYSQL)_(USER|(ALLOW_EMPTY_)?(ROOT_)?PASSWORD)(_FILE)?$/,
} as const;

/** `PGDATA=/data` or `--datadir /data`. It captures the directory without a last slash. */
const directoryOption = /(?:\bPGDATA=|--(?:datadir|dbpath)[= ])(\/[\w./-]*\w)(?=\/?( |$))/;

/** Any setting that can move the data directory. In JSON, `"-D` is the start of an argument. */
const directorySetting = /\bPGDATA\b|datadir|DATADIR|data_directory|db[pP]ath|"-D/;

/** `PGPORT=5433`, `--port 5433` or `-p5433`. It captures the port. */
const portOption =
  /(?:^| )(?:CLI_OPTS=)?(?:PGPORT=|MYSQL_TCP_PORT=|(?:--)?port=|--port |-[pP] ?)(\d+)\b/;

const serverProgram = /(^|\/)(postgres|mysqld|mariadbd|mongod)$/;
const temporaryDirectory = /^\/(tmp|dev\/shm)(\/|$)/;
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

/** The command line and the variables of a container, as one text. */
export const optionsOf = ({ command = [], args = [], env = {} }: AppContainer): string =>
  [...command, ...args, ...Object.entries(env).map((pair) => pair.join("="))].join(" ");

export const hasBackup = (app: App, { source }: ChosenMount): boolean =>
  source?.key === "volumes" && app.skipBackup?.includes(source.path) !== true;

const statedDirectoryOf = (container: AppContainer): string | undefined =>
  directoryOption.exec(optionsOf(container))?.[1];

/** The innermost mount that contains a path. */
const mountAbove = (mounts: readonly ChosenMount[], path: string): ChosenMount | undefined =>
  mounts
    .filter(({ target }) => isWithin(path, target))
    .toSorted((left, right) => right.target.length - left.target.length)[0];

/** With another program, the container may be a client. */
function startsServer(container: AppContainer): boolean {
  if (isSetupStep(container)) return false;
  const { command = [], args = [] } = container;
  const program = [...command, ...args].find((word) => !word.endsWith("docker-entrypoint.sh"));
  // Without a program before the options, the entry point starts the server.
  if (program === undefined || program.startsWith("-")) return true;
  return serverProgram.test(program);
}

/** Whether an option, a variable or a file may name another data directory than that of the image. */
function mayMoveData(app: App, container: AppContainer): boolean {
  const inherited = container.inheritEnv ? [app.env, app.secrets] : [];
  return directorySetting.test(JSON.stringify([container, inherited, app.files, app.templates]));
}

function dataDirectoryOf(app: App, container: AppContainer): string | undefined {
  const stated = statedDirectoryOf(container);
  if (stated !== undefined) return stated;
  return mayMoveData(app, container) ? undefined : layoutOf(container.image)?.directory;
}

export interface DataPlace {
  readonly directory: string;
  /** The path that a volume for it has. */
  readonly root: string;
  /** Undefined if a new container starts without the data. */
  readonly mount: ChosenMount | undefined;
}

/** Where a database server keeps its data. Undefined unless its image or its options prove that. */
export function dataPlaceOf(app: App, container: AppContainer): DataPlace | undefined {
  const layout = layoutOf(container.image);
  const isDatabaseImage = layout !== undefined || engineOf(container) !== undefined;
  if (!isDatabaseImage || !startsServer(container)) return undefined;
  const directory = dataDirectoryOf(app, container);
  if (directory === undefined) return undefined;

  const mount = mountAbove(mountsOf(app, container), directory);
  const imageVolume = layout?.volume;
  if (!imageVolume || !isWithin(directory, imageVolume))
    return { directory, root: directory, mount };
  // The `VOLUME` of the image hides a mount above it.
  const isMountVisible = mount !== undefined && isWithin(mount.target, imageVolume);
  return { directory, root: imageVolume, mount: isMountVisible ? mount : undefined };
}

/** The place of data that a restart loses, although the application has volumes. Data in /tmp is meant to be lost. */
export function lostPlaceOf(app: App, container: AppContainer): DataPlace | undefined {
  const place = dataPlaceOf(app, container);
  if (place === undefined || place.mount !== undefined) return undefined;
  const hasVolumes = Object.keys({ ...app.volumes, ...app.shared }).length > 0;
  return hasVolumes && !temporaryDirectory.test(place.directory) ? place : undefined;
}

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
