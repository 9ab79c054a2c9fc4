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
  (["postgres", "mysql"] as const).find((one) => one === officialFamilyOf(image));

/** The command line and the variables of a container, as one text. */
export const optionsOf = ({ command = [], args = [], env = {} }: AppContainer): string =>
  [...command, ...args, ...Object.entries(env).map((pair) => pair.join("="))].join(" ");

export const hasBackup = (app: App, { source }: ChosenMount): boolean =>
  source?.key === "volumes" && app.skipBackup?.includes(source.path) !== true;

const statedDirectoryOf = (container: AppContainer): string | undefined =>
  /(?:\bPGDATA=|--(?:datadir|dbpath)[= ])(\/[\w./-]*\w)(?=\/?( |$))/.exec(
    optionsOf(container),
  )?.[1];

const mountAbove = (mounts: readonly ChosenMount[], path: string): ChosenMount | undefined =>
  mounts
    .filter(({ target }) => isWithin(path, target))
    .toSorted((a, b) => b.target.length - a.target.length)[0];

/** With another program, the container may be a client. */
function startsServer(container: AppContainer): boolean {
  const words = [...(container.command ?? []), ...(container.args ?? [])];
  const [first = "-"] = words.filter((word) => !word.endsWith("docker-entrypoint.sh"));
  return !isSetupStep(container) && /^-|(^|\/)(postgres|mysqld|mariadbd|mongod)$/.test(first);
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
  if (layout === undefined && engineOf(container) === undefined) return undefined;
  const inherited = container.inheritEnv && [app.env, app.secrets];
  const settings = JSON.stringify([container, inherited, app.files, app.templates]);
  const isMoved = /\bPGDATA\b|datadir|DATADIR|data_directory|db[pP]ath|"-D/.test(settings);
  const directory = statedDirectoryOf(container) ?? (isMoved ? undefined : layout?.directory);
  if (directory === undefined || !startsServer(container)) return undefined;
  const volume = layout?.volume && isWithin(directory, layout.volume) ? layout.volume : undefined;
  const mount = mountAbove(mountsOf(app, container), directory);
  const isHidden = volume !== undefined && !isWithin(mount?.target ?? "", volume);
  return { directory, root: volume ?? directory, mount: isHidden ? undefined : mount };
}

/** The place of data that a restart loses, although the application has volumes. Data in /tmp is meant to be lost. */
export function lostPlaceOf(app: App, container: AppContainer): DataPlace | undefined {
  const place = dataPlaceOf(app, container);
  const isLost = place && !place.mount && !/^\/(tmp|dev\/shm)(\/|$)/.test(place.directory);
  return isLost && Object.keys({ ...app.volumes, ...app.shared }).length > 0 ? place : undefined;
}

/** Not for a client beside a server, and not for data that the owner keeps out of the backup. */
function needsData(app: App, container: AppContainer): boolean {
  if (lostPlaceOf(app, container)) return true;
  const place = dataPlaceOf(app, container);
  if (place) return place.mount !== undefined && hasBackup(app, place.mount);
  const isLeftOut = mountsOf(app, container).some(
    (mount) =>
      !hasBackup(app, mount) && /^\/(var\/lib\/(mysql|postgresql)|bitnami)/.test(mount.target),
  );
  return !isLeftOut && (startsServer(container) || app.containers.length === 0);
}

function placesOf(app: App, container: AppContainer): DatabaseServer["places"] {
  const directory = lostPlaceOf(app, container) ? undefined : statedDirectoryOf(container);
  const mounts = mountsOf(app, container);
  const chosen = directory === undefined ? mounts : [mountAbove(mounts, directory) ?? []].flat();
  return chosen
    .filter((mount) => hasBackup(app, mount))
    .map(({ target, written, source }) => ({
      path: written + (directory?.slice(target.length) ?? ""),
      volume: source?.path ?? written,
    }));
}

function portOf(app: App, container: AppContainer, usual: number): number {
  const option =
    /(?:^| )(?:CLI_OPTS=)?(?:PGPORT=|MYSQL_TCP_PORT=|(?:--)?port=|--port |-[pP] ?)(\d+)\b/;
  const stated = Number(option.exec(optionsOf(container))?.[1]);
  if (stated > 0 && stated < 65_536) return stated;
  if (container.role !== "main") return container.port ?? usual;
  const declared = portsOf(app).map(({ port }) => port);
  return declared.includes(usual) ? usual : (declared[0] ?? usual);
}

/** The servers that mount a volume with a backup. */
export const databaseServersOf = (app: App): readonly DatabaseServer[] =>
  containersOf(app).flatMap((container) => {
    const engine = engineOf(container);
    const places = placesOf(app, container);
    if (engine === undefined || isSetupStep(container) || places.length === 0) return [];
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
export const withBackupUser = (app: App): App =>
  app.podSecurity !== "restricted" && databaseServersOf(app).some((one) => hasOtherUser(app, one))
    ? { ...app, user: 0 }
    : app;
