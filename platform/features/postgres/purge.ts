import { BackupFolders } from "../../../cli/backups/leftovers/backups";
import type {
  Leftover,
  LeftoverSearch,
  PurgeContext,
} from "../../../cli/backups/leftovers/leftover";
import { volumesOf } from "../../../cli/backups/leftovers/volumes";
import { cnpgApi, databaseNameOf, namespace, ownClusterOf, sharedCluster } from "./databases";
import type { Postgres } from "./schema";
import { pathOf, Session } from "./session";
import { labelOf, nameOf } from "../../../cli/stack/cluster/objects";

const clusterPath = (name: string): string => pathOf(cnpgApi, "clusters", name);

/** Its user, with the database and the former ones that restores have left. */
async function inSharedCluster(context: PurgeContext): Promise<readonly Leftover[]> {
  if ((await context.cluster.find(clusterPath(sharedCluster))) === undefined) return [];
  const session = new Session(context);
  const sql = (statement: string) => session.sql(sharedCluster, [statement]);
  const dropping = (what: string, statement: string): Leftover => ({
    what,
    delete: async () => {
      await sql(statement);
    },
  });
  const user = databaseNameOf(context.name);
  const [role] = await sql(`SELECT oid FROM pg_roles WHERE rolname = '${user}'`);
  if (role === undefined) return [];
  const rows = await sql(
    `SELECT pg_size_pretty(pg_database_size(oid)) || ' ' || quote_ident(datname) FROM pg_database WHERE datdba = ${role} ORDER BY datname`,
  );
  return [
    ...rows.map((row) => {
      const [, size = "", name = ""] = /^(\S+ \S+) (.*)$/.exec(row) ?? [];
      return dropping(`database ${name} (${size})`, `DROP DATABASE IF EXISTS ${name} WITH (FORCE)`);
    }),
    dropping(`database user ${user}`, `DROP ROLE IF EXISTS ${user}`),
  ];
}

/** The instance of `database: {site: home}`. Kubernetes deletes its pods and claims with it. */
async function ownCluster(context: PurgeContext): Promise<readonly Leftover[]> {
  const name = ownClusterOf(context.name);
  const instance: Leftover = {
    what: `PostgreSQL instance ${name}`,
    delete: async () => {
      await context.cluster.remove(clusterPath(name));
      await context.cluster.remove(pathOf("networking.k8s.io/v1", "networkpolicies", name));
    },
  };
  const exists = (await context.cluster.find(clusterPath(name))) !== undefined;
  const labelled = (
    await context.cluster.findAll(`/api/v1/namespaces/${namespace}/persistentvolumeclaims`)
  )
    .filter((claim) => labelOf(claim, "cnpg.io/cluster") === name)
    .map(nameOf);
  // The volume of a deleted claim has only its name.
  const isOwn = (claim: string): boolean =>
    labelled.includes(claim) || new RegExp(`^${name}-\\d+$`).test(claim);
  return [...(exists ? [instance] : []), ...(await volumesOf(context, namespace, isOwn))];
}

/** Those of the shared cluster also have the other databases, and expire. */
async function ownBackups(context: PurgeContext): Promise<readonly Leftover[]> {
  const section = context.settings.features?.find(({ key }) => key === "postgres")?.own;
  const backup = (section as Postgres | undefined)?.backup;
  if (backup === undefined) return [];
  const folders = new BackupFolders(context, backup);
  const pattern = new RegExp(`^(${ownClusterOf(context.name)}-pg\\d+)/$`);
  const own = (await folders.names()).flatMap((name) => pattern.exec(name)?.[1] ?? []);
  const used = await Promise.all(own.map((folder) => folders.hasFiles(folder)));
  return own.filter((_, index) => used[index]).map((folder) => folders.leftover(folder));
}

const searches: readonly LeftoverSearch[] = [
  { kind: "database", find: inSharedCluster },
  { kind: "PostgreSQL instance", find: ownCluster },
  { kind: "backups of PostgreSQL", find: ownBackups },
];

export default searches;
