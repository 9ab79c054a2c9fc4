import { isWithin } from "../../readyMade/foreignFiles";
import type { AppContainer } from "../../apps/model/containers";
import { databaseImageOf, layoutOf, officialFamilyOf } from "../../apps/images/databaseImages";

/* Where a database server keeps its data. The container is that of an entry, or of a deployed pod. */

/** `PGDATA=/data` or `--datadir /data`. It captures the directory without a last slash. */
const directoryOption = /(?:\bPGDATA=|--(?:datadir|dbpath)[= ])(\/[\w./-]*\w)(?=\/?( |$))/;

/** Any setting that can move the data directory. In JSON, `"-D` is the start of an argument. */
const directorySetting = /\bPGDATA\b|datadir|DATADIR|data_directory|db[pP]ath|"-D/;

const serverProgram = /(^|\/)(postgres|mysqld|mariadbd|mongod)$/;
const temporaryDirectory = /^\/(tmp|dev\/shm)(\/|$)/;

type Program = Pick<AppContainer, "command" | "args" | "env">;

interface Mount {
  /** The path in the container. */
  readonly target: string;
}

export interface ServerContainer<Own extends Mount = Mount> extends Program {
  readonly image: string;
  /** Its options, variables and files. Each can name another data directory than that of the image. */
  readonly settings: unknown;
  /** Of volumes, shares and scratch directories. */
  readonly mounts: readonly Own[];
}

export interface DataPlace<Own extends Mount = Mount> {
  readonly directory: string;
  /** The path that a volume for it has. */
  readonly root: string;
  /** Undefined if a new container starts without the data. */
  readonly mount: Own | undefined;
}

/** Empty if the directory is unknown, and the container mounts none. */
export type LostPlace = Partial<Pick<DataPlace, "directory" | "root">>;

/** The command line and the variables of a container, as one text. */
export const optionsOf = ({ command = [], args = [], env = {} }: Program): string =>
  [...command, ...args, ...Object.entries(env).map((pair) => pair.join("="))].join(" ");

export const statedDirectoryOf = (container: Program): string | undefined =>
  directoryOption.exec(optionsOf(container))?.[1];

/** The innermost mount that contains a path. */
export const mountAbove = <Own extends Mount>(
  mounts: readonly Own[],
  path: string,
): Own | undefined =>
  mounts
    .filter(({ target }) => isWithin(path, target))
    .toSorted((left, right) => right.target.length - left.target.length)[0];

/** With another program, the container may be a client. */
export function startsServer({ command = [], args = [] }: Program): boolean {
  const program = [...command, ...args].find((word) => !word.endsWith("docker-entrypoint.sh"));
  // Without a program before the options, the entry point starts the server.
  if (program === undefined || program.startsWith("-")) return true;
  return serverProgram.test(program);
}

function dataDirectoryOf(container: ServerContainer): string | undefined {
  const stated = statedDirectoryOf(container);
  if (stated !== undefined) return stated;
  const mayBeMoved = directorySetting.test(JSON.stringify(container.settings));
  return mayBeMoved ? undefined : layoutOf(container.image)?.directory;
}

/** Undefined unless the image or the options prove the place. */
export function dataPlaceIn<Own extends Mount>(
  container: ServerContainer<Own>,
): DataPlace<Own> | undefined {
  const layout = layoutOf(container.image);
  const family = officialFamilyOf(container.image);
  const hasKnownOptions = layout !== undefined || family === "postgres" || family === "mysql";
  if (!hasKnownOptions || !startsServer(container)) return undefined;
  const directory = dataDirectoryOf(container);
  if (directory === undefined) return undefined;

  const mount = mountAbove(container.mounts, directory);
  const imageVolume = layout?.volume;
  if (!imageVolume || !isWithin(directory, imageVolume))
    return { directory, root: directory, mount };
  // The `VOLUME` of the image hides a mount above it.
  const isMountVisible = mount !== undefined && isWithin(mount.target, imageVolume);
  return { directory, root: imageVolume, mount: isMountVisible ? mount : undefined };
}

/** Redis and RabbitMQ usually hold a cache or a queue. */
function isDatabaseImage(image: string): boolean {
  const known = databaseImageOf(image);
  return known !== undefined && known.family !== "redis" && !/(^|\/)rabbitmq([:@]|$)/.test(image);
}

/** The place of a database that each new container loses. Data in /tmp is meant to be lost. */
export function lostPlaceIn(container: ServerContainer): LostPlace | undefined {
  const place = dataPlaceIn(container);
  if (place !== undefined)
    return place.mount === undefined && !temporaryDirectory.test(place.directory)
      ? place
      : undefined;
  const isServer = isDatabaseImage(container.image) && startsServer(container);
  return isServer && container.mounts.length === 0 ? {} : undefined;
}
