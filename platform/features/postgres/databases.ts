import type { App } from "../../apps/model/app";
import { resolvedAppsOf } from "../../apps/model/resolved";
import { receivedBy } from "../../plans/requests";
import { entryOf } from "../../apps/model/readyMadeSettings";
import type { CoreSettings, Settings } from "../../../config/sections/settings";
import type { ValidParts } from "../../../config/sections/values/validParts";
import {
  type DatabaseKey,
  type DatabaseOptions,
  type DatabaseRequest,
  operatorRequest,
} from "./schema";

/** Has the clusters, and the objects and passwords of all databases. */
export const namespace = "databases";
export const sharedCluster = "postgres";
/** The CronJob that deletes expired backups. */
export const retentionJob = "retention";
export const port = 5432;
export const cnpgApi = "postgresql.cnpg.io/v1";

/** The database of an application or a feature. */
export interface Database extends Omit<DatabaseRequest, "namespace" | "site"> {
  /** Absent in the shared cluster. */
  readonly site?: "home";
  /** The namespace of its user, which is the name of an application. */
  readonly app: string;
  /** Of the key `database` in the stack file, or the section of the feature that asks. */
  readonly path: string;
  /** Of the database and its user. The prefix avoids the names that PostgreSQL reserves. */
  readonly name: string;
  /** The name of its `Cluster`. */
  readonly cluster: string;
}

export const databaseNameOf = (app: string): string => `app_${app.replaceAll("-", "_")}`;

/** The operator appends `-1`, `-rw` and so on, which must not give a name of another cluster's objects. */
export const ownClusterOf = (app: string): string => `${app}-db`;

/** The temporary clusters of a restore and of a test. */
export const recoveryName = ({ name }: { readonly name: string }): string => `${name}-past`;
export const scratchName = ({ name }: { readonly name: string }): string => `${name}-test`;

export const isTemporaryCluster = (name: string, kinds = [recoveryName, scratchName]): boolean =>
  kinds.some((nameOf) =>
    new RegExp(`^${nameOf({ name: `(${sharedCluster}|${ownClusterOf(".+")})` })}$`).test(name),
  );

const databaseOf = (
  app: string,
  path: string,
  { site, ...options }: DatabaseOptions,
): Database => ({
  ...options,
  ...(site === "home" && { site }),
  app,
  path,
  name: databaseNameOf(app),
  cluster: site === "home" ? ownClusterOf(app) : sharedCluster,
});

/** @param path of the application in the stack file */
export function appDatabase(
  { name, database = false }: App & DatabaseKey,
  path = "",
): Database | undefined {
  if (database === false) return undefined;
  return databaseOf(name, `${path}.database`, database === "postgres" ? {} : database);
}

/** The databases of the applications with a valid name and a valid key `database`. */
export const appDatabases = (core: ValidParts<Pick<CoreSettings, "apps">>): readonly Database[] =>
  resolvedAppsOf<DatabaseKey>(core).flatMap(({ app, entry, path }) => {
    const database = appDatabase(app, path);
    if (database === undefined) return [];
    const ofPod = entryOf(entry)?.peakConnections?.(app.env);
    return ofPod ? { ...database, peakConnections: ofPod * app.replicas } : database;
  });

/** The databases of the features that ask for one, and those of the applications. */
export const databasesOf = (
  settings: Pick<Settings, "apps" | "features">,
  requests = receivedBy("postgres", settings),
): readonly Database[] => [
  ...requests.flatMap(({ from, content }) => {
    if (content === operatorRequest) return [];
    const { namespace: app, ...options } = content;
    return databaseOf(app, from, options);
  }),
  ...appDatabases(settings),
];

export const podLabels = (cluster: string) => ({ "cnpg.io/cluster": cluster });

/** The Secret with a user's password, in `namespace`. */
export const passwordSecret = ({ app }: Database): string => `${app}-password`;

/** What a client needs besides the password. Pods with `podLabels` in `namespace` serve it. */
export function connectionOf({ namespace: app, ...options }: DatabaseRequest) {
  const { name, cluster } = databaseOf(app, "", options);
  const host = `${cluster}-rw.${namespace}.svc`;
  return { host, port, database: name, username: name, namespace, podLabels: podLabels(cluster) };
}

/** The operator reads the major version from the tag of an image. */
export function majorVersionOf(image: string): number | undefined {
  const major = /^[^@]*:(\d+)[^/:@]*(@|$)/.exec(image)?.[1];
  return major === undefined ? undefined : Number(major);
}
