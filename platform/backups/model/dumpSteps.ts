import { officialFamilyOf } from "../../apps/images/databaseImages";
import type { LostPlace } from "./dataPlace";

/* The commands that take a database outside its volume through the restart of its pod. They need no deployment. */

export const dumpPage = "docs/applications/volume-databases.md#a-database-outside-its-volume";

/** A database server whose data is on no volume. */
export interface LostDatabase extends LostPlace {
  readonly app: string;
  /** The main container has the name of its application. */
  readonly container: string;
  readonly image: string;
}

/** Scripts for the server's container. They write the dump to standard output, and read it from standard input. */
interface Scripts {
  readonly save: string;
  readonly load: string;
}

const postgresUser = '-U "${POSTGRES_USER:-postgres}"';
/** The dump drops each database first, which a connected client would prevent. */
const endClients =
  "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname IS NOT NULL AND pid <> pg_backend_pid()";
const rootPassword = 'MYSQL_PWD="${MARIADB_ROOT_PASSWORD:-$MYSQL_ROOT_PASSWORD}"';
const allOfMysql = "-u root --all-databases --routines --events";
const mongoLogin =
  '${MONGO_INITDB_ROOT_USERNAME:+-u "$MONGO_INITDB_ROOT_USERNAME" -p "$MONGO_INITDB_ROOT_PASSWORD"}';

const scripts = {
  postgres: {
    save: `pg_dumpall ${postgresUser} --clean --if-exists`,
    load: `psql ${postgresUser} -d postgres -q -o /dev/null -c "${endClients}" -f -`,
  },
  // The schema mysql has the password of the image's health check, which each new data directory generates.
  mariadb: {
    save: `${rootPassword} mariadb-dump ${allOfMysql} --ignore-database=mysql`,
    load: `${rootPassword} mariadb -u root`,
  },
  mysql: {
    save: `${rootPassword} mysqldump ${allOfMysql}`,
    load: `${rootPassword} mysql -u root`,
  },
  mongo: {
    save: `mongodump ${mongoLogin} --archive`,
    load: `mongorestore ${mongoLogin} --drop --archive`,
  },
} as const satisfies Record<string, Scripts>;

function scriptsOf(image: string): Scripts | undefined {
  const family = officialFamilyOf(image);
  if (family === "mysql") return image.includes("mariadb") ? scripts.mariadb : scripts.mysql;
  return family === "postgres" || family === "mongo" ? scripts[family] : undefined;
}

/** The commands that save and load a dump. */
export function dumpCommands({ app, container, image }: LostDatabase, stack: string): Scripts {
  const isMain = container === app;
  const shell = `hybrid app shell ${app} --stack ${stack}${isMain ? "" : ` --container ${container}`} --`;
  const folder = `export/${stack.replace(/.*\//, "")}`;
  const file = `${folder}/${isMain ? app : `${app}.${container}`}.dump`;
  const known = scriptsOf(image);
  const commandOf = (step: keyof Scripts): string =>
    known ? `${shell} sh -c '${known[step]}'` : `${shell} <the server's command to ${step} a dump>`;
  // Only a whole dump gets the name. After the restart, `mv` would replace the only dump by an empty one.
  const save = `(umask 077; mkdir -p ${folder}; ${commandOf("save")} >${file}.part && ln ${file}.part ${file} && rm ${file}.part)`;
  return { save, load: `${commandOf("load")} <${file}` };
}

/** The lines of a fix. @param restart the step that restarts the pod */
export function dumpSteps(
  database: LostDatabase,
  restart: string,
  stack: string,
): readonly string[] {
  const { save, load } = dumpCommands(database, stack);
  return [
    `1. Let nobody write to it, and save a dump. That needs no deployment (${dumpPage}):`,
    `   ${save}`,
    "2. Check that the file has your data, and confirm that:",
    `   hybrid app dump-saved ${database.app} --stack ${stack}`,
    `3. Within an hour, ${restart}. The server starts empty.`,
    "4. Load the dump, and check your data:",
    `   ${load}`,
  ];
}

/** `the database of 'shop' in /var/lib/mysql` */
export const titleOfDatabase = ({ app, container, directory }: LostDatabase): string =>
  `the database of '${app}'${container === app ? "" : `, container '${container}',`}${directory === undefined ? "" : ` in ${directory}`}`;
