import { randomBytes } from "node:crypto";
import { FixableError } from "../../../base/fixableError";
import type { Secret } from "../../../base/kubernetes/kinds/builtIn";
import type { PostgresDatabase, PostgresRole } from "../../../base/kubernetes/kinds/cloudNativePg";
import { messageOf } from "../../../base/messageOf";
import { formatValue } from "../../../config/problems/problem";
import { inPrimary } from "../../../platform/features/postgres/backups";
import { cnpgApi, namespace } from "../../../platform/features/postgres/databases";
import { Session } from "../../../platform/features/postgres/session";
import { secretText } from "../../stack/cluster/objects";
import { type DeployedApp, pathOf } from "./deployedApp";

/** The deployed database of an application. Its role has the same name. */
export async function findDatabase(app: DeployedApp) {
  const read = (api: string, resource: string) =>
    app.cluster.find(pathOf(api, namespace, resource));
  const [database, role]: [PostgresDatabase | undefined, PostgresRole | undefined] =
    await Promise.all([
      read(cnpgApi, `databases/${app.name}`),
      read(cnpgApi, `databaseroles/${app.name}`),
    ]);
  const name = database?.spec?.name ?? "";
  if (name === "") {
    throw new FixableError(
      `--database: expected an application with a database, got ${formatValue(app.name)}`,
      "add 'database: postgres' to its entry, and run 'hybrid up'",
    );
  }
  const secretName = role?.spec?.passwordSecret?.name ?? "";
  const secret: Secret | undefined = await read("v1", `secrets/${secretName}`);
  return {
    name,
    cluster: database?.spec?.cluster?.name ?? "",
    password: secretText(secret, "password"),
  };
}

const storeScript = 'umask 077; cat >"$1"';

/** Variables, not options: `\connect` falls back to them, and the pod's own lead to the superuser. */
const psqlScript = `PGPASSWORD=$(cat "$1") && rm "$1" || exit
export PGPASSWORD PGHOST=127.0.0.1 PGUSER="$2" PGDATABASE="$2" PGCLIENTENCODING=UTF8 PSQL_HISTORY=/dev/null
shift 2
exec psql -X "$@"`;

/**
 * Prepares one login as the role of an application. Standard input belongs to psql, and a terminal would echo it.
 * So the password waits in the memory of the primary's pod, in a file that the login deletes.
 *
 * @returns the arguments of kubectl that start psql
 */
export async function preparePsql(
  context: Session["context"],
  app: DeployedApp,
): Promise<readonly string[]> {
  const { name, cluster, password } = await findDatabase(app);
  const file = `/dev/shm/hybrid-${randomBytes(8).toString("hex")}`;
  const store = inPrimary(cluster, "sh", "-c", storeScript, "sh", file);
  await new Session(context).kubectl(store, password).catch((error: unknown) => {
    context.interruption.throwIfAborted();
    throw new FixableError(
      `${app.name}: the primary of its database does not answer (${messageOf(error)})`,
      "'hybrid status' names the cause",
    );
  });
  return inPrimary(cluster, "sh", "-c", psqlScript, "sh", file, name);
}
