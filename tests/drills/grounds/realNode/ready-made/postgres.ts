import { type JsonObject, objectsAt, textAt, valueAt } from "../../../../../base/json";
import { databaseSecret } from "../../../../../platform/features/postgres/requests";
import { becomesReady, type Context, shellOf } from "../pods/podDrill";
import type { Image } from "../images";

/* One plain server stands in for CloudNativePG. It has the rendered address, users, limits, databases and locales. */

export const postgresImage: Image = {
  name: "postgres:drill",
  // For the locale C.UTF-8.
  debian: ["libc-bin", "bash"],
  conda: ["postgresql=18", "pgvector"],
  texts: { "/etc/passwd": "postgres:x:26:26::/tmp:/bin/sh\n" },
  user: "26",
};

const serve = `initdb -D /tmp/data --no-sync --locale=C.UTF-8 --auth-local=trust >/dev/null
cd /tmp/data
echo "$CERTIFICATE" >server.crt
(umask 077 && echo "$KEY" >server.key)
echo 'host sameuser all all scram-sha-256' >>pg_hba.conf
exec postgres -D . -h '*' -k /tmp -c ssl=on -c fsync=off`;

async function startServer(context: Context, host: string): Promise<string> {
  const [name = "", namespace = ""] = host.split(".");
  if ((await context.stage.pods(namespace)).length > 0) return namespace;
  const tls = await context.stage.authority.sign({ subject: `CN=${name}`, names: [host] });
  const metadata = { name, namespace, labels: { name } };
  const container = {
    name: "postgres",
    image: postgresImage.name,
    command: ["/bin/sh", "-ec", serve],
    env: [
      { name: "CERTIFICATE", value: tls.certificatePem },
      { name: "KEY", value: tls.privateKeyPem },
    ],
    readinessProbe: {
      exec: { command: ["pg_isready", "-h", "/tmp"] },
      periodSeconds: 3,
      timeoutSeconds: 10,
    },
  };
  await context.stage.apply([
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "server", namespace },
      spec: {
        selector: { matchLabels: { name } },
        template: { metadata: { labels: { name } }, spec: { containers: [container] } },
      },
    },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { selector: { name }, ports: [{ port: 5432 }] },
    },
  ]);
  await becomesReady(context, namespace);
  return namespace;
}

let serverNamespace = "";
/** The name of each application's database. */
const databases = new Map<string, string>();

/** The result of a query as the superuser, in the database of an application or else in `postgres`. */
export const query = (context: Context, app: string, sql: string): Promise<string> =>
  shellOf(
    context,
    serverNamespace,
    "deployment/server",
  )(`psql -h /tmp -At -d ${databases.get(app) ?? "postgres"} <<'SQL'\n${sql}\nSQL`);

/** Creates the databases among these objects, unless they exist. */
export async function createDatabases(
  context: Context,
  objects: readonly JsonObject[],
): Promise<void> {
  const secrets = objects.filter(
    (one) => one["kind"] === "Secret" && textAt(one, "metadata", "name") === databaseSecret,
  );
  for (const secret of secrets) {
    const value = (key: string): string => textAt(secret, "stringData", key);
    serverNamespace = await startServer(context, value("host"));
    const [name, user] = [value("database"), value("username")];
    const app = textAt(secret, "metadata", "namespace");
    databases.set(app, name);
    const database = objects.find(
      (one) => one["kind"] === "Database" && textAt(one, "spec", "name") === name,
    );
    const role = objects.find(
      (one) => one["kind"] === "DatabaseRole" && textAt(one, "spec", "name") === user,
    );
    const limit = Number(valueAt(role, "spec", "connectionLimit"));
    const option = (key: string): string => `${key} '${textAt(database, "spec", key)}'`;
    const options = ["owner", "template", "encoding", "locale"].map(option).join(" ");
    await query(
      context,
      "",
      `CREATE ROLE "${user}" LOGIN PASSWORD '${value("password")}';\nALTER ROLE "${user}" CONNECTION LIMIT ${limit};\nCREATE DATABASE "${name}" ${options};`,
    );
    for (const extension of objectsAt(database, "spec", "extensions")) {
      await query(context, app, `CREATE EXTENSION IF NOT EXISTS "${textAt(extension, "name")}";`);
    }
  }
}
