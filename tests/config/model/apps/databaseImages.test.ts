import { deploymentSpec } from "../../../../components/apps/pod";
import { appsIn } from "../../../../config/model/apps/resolved";
import { inventoryOf } from "../../../../config/model/backups/inventory";
import { type JsonObject, objectsAt } from "../../../../config/base/json";
import { validate } from "../../../../config/validate";
import { settings, settingsInput } from "../../../support/settings";

const backup = { bucket: "backups", endpoint: "https://s3.example.net" };
const common = { name: "db", site: "home", user: 0, podSecurity: "baseline" } as const;
const on = (image: string, ...paths: readonly string[]) => ({
  image,
  volumes: Object.fromEntries(paths.map((path) => [path, 1])),
});
const [home, data] = ["/var/lib/postgresql", "/var/lib/postgresql/data"];
const pgdata = (root: string) => ({ env: { PGDATA: `${root}/pgdata` } });
const beside = (keys: object) => ({
  ...on("me/app:1", "/data"),
  containers: [{ name: "sql", image: "mariadb:11.8", ...keys }],
});

/** The warnings about its data directory, and its data without a backup. */
function findingsOf(keys: object) {
  const result = validate(settingsInput({ backup, apps: [{ ...common, ...keys }] }));
  expect(result.problems).toEqual([]);
  const warnings = result.warnings
    .filter(({ message }) => /on a volume, got|lost\+found/.test(message))
    .map(({ path, message, fix }) => `${path}: ${message}. Fix: ${fix}`);
  const unsaved = (result.settings ? inventoryOf(result.settings) : [])
    .filter((one) => one.namespace === "db" && one.backup.by === "nothing")
    .map(({ name }) => name);
  return { warnings, unsaved };
}
const none = { warnings: [], unsaved: [] };

// prettier-ignore
it.each<[object, string, string, object]>([
  [on("postgres:17.7", home), data, `Then set 'PGDATA: ${home}/pgdata' in 'env' at`, pgdata(home)],
  [{ ...on("postgres:9.6", home), ...pgdata(data) }, `${data}/pgdata`, `'PGDATA: ${home}/pgdata'`, pgdata(home)],
  [on("postgres:18-alpine", data), `${home}/18/docker`, `'PGDATA: ${data}/pgdata'`, pgdata(data)],
  [on("postgres:18", "/var/lib"), `${home}/18/docker`, `add '${home}: <GiB>' to 'volumes', and set 'PGDATA: ${home}/pgdata'`, { ...on("postgres:18", "/var/lib", home), ...pgdata(home) }],
  [{ ...on("postgres:alpine", data), env: { PGDATA: "/pg" } }, "/pg", `'PGDATA: ${data}/pgdata'`, pgdata(data)],
  [{ ...on("postgres:17", home), command: ["docker-entrypoint.sh", "postgres"], env: { PGDATABASE: "a" } }, data, "PGDATA", pgdata(home)],
  [on("pgvector/pgvector:0.8.1-pg17", home), data, "PGDATA", pgdata(home)],
  [on("tensorchord/pgvecto-rs:pg14-v0.2.0", home), data, "PGDATA", pgdata(home)],
  [on("timescale/timescaledb:2.17.2-pg16", home), data, "PGDATA", pgdata(home)],
  [on(`ghcr.io/immich-app/postgres:14-vectorchord0.4.3@sha256:${"0".repeat(64)}`, home), data, "PGDATA", pgdata(home)],
  [on("timescale/timescaledb-ha:pg17", data), "/home/postgres/pgdata/data", `'PGDATA: ${data}/pgdata'`, pgdata(data)],
  [{ ...on("mysql:8.4", "/var/lib"), args: ["--skip-log-bin"] }, "/var/lib/mysql", "add '/var/lib/mysql: <GiB>' to 'volumes' at", on("mysql:8.4", "/var/lib", "/var/lib/mysql")],
  [on("lscr.io/linuxserver/mariadb:11.4.8", "/var/lib/mysql"), "/config/databases", "add '/config: <GiB>'", on("lscr.io/linuxserver/mariadb:11.4.8", "/var/lib/mysql", "/config")],
  [on("mongo:8", "/data"), "/data/db", "add '/data/db: <GiB>'", on("mongo:8", "/data", "/data/db")],
  [beside({ mounts: [] }), "/var/lib/mysql", "and mount it in 'containers[0].mounts'", { ...beside({ mounts: ["/var/lib/mysql"] }), ...on("me/app:1", "/data", "/var/lib/mysql") }],
])("%j has its data outside its volume, in %s", (keys, directory, edit, corrected) => {
  const { warnings, unsaved } = findingsOf(keys);
  expect(warnings).toEqual([expect.stringContaining(`got ${directory}, `)]);
  expect(warnings[0]).toContain("Fix: if it is deployed, save a dump now");
  expect(warnings[0]).toContain(edit);
  expect(unsaved).toEqual([`${directory} of db`]);
  expect(findingsOf({ ...keys, ...corrected })).toEqual(none);
});

it.each<object>([
  on("postgres:18.1", home),
  on("timescale/timescaledb-ha:pg17", "/home/postgres"),
  on("postgres:alpine", home),
  on("pgvector/pgvector:0.8.1", home),
  on("kartoza/postgis:17-3.5", home),
  on("timescale/timescaledb:2.17.2-pg16-bitnami", "/bitnami"),
  on("postgres:17"),
  { ...on("postgres:17", "/dumps"), args: ["pg_dump"] },
  { ...on("postgres:17", "/dumps"), scratch: [data] },
  { ...on("postgres:17", "/dumps"), env: { PGDATA: "/tmp/queue" } },
  { ...on("postgres:17", "/pg"), args: ["-D", "/pg/17"] },
  { ...on("postgres:17", "/pg"), env: { ROOT: "/pg", PGDATA: "$(ROOT)/17" } },
  { ...on("mariadb:11.8", "/db"), files: { "/etc/mysql/conf.d/a.cnf": "datadir = /db" } },
  { ...on("mongo:8", "/db"), args: ["--dbpath", "/db"] },
  { ...beside({ image: "postgres:17", inheritEnv: true }), ...pgdata("/data") },
  { ...on("me/app:1", "/data"), setup: [{ name: "sql", image: "postgres:17", script: "psql" }] },
])("%j gets no warning", (keys) => {
  expect(findingsOf(keys)).toEqual(none);
});

it.each([
  ["tensorchord/pgvecto-rs:pg14-v0.2.0", data],
  ["paradedb/paradedb:0.19.0", data],
  ["postgres:18", `${home}/18/docker`],
])("%s cannot create its database in the root of %s", (image, root) => {
  const keys = on(image, root);
  expect(findingsOf(keys).warnings).toEqual([
    expect.stringMatching(`lost\\+found.*unless it already has.*'PGDATA: ${root}/pgdata'`),
  ]);
  expect(findingsOf({ ...keys, ...pgdata(root) })).toEqual(none);
});

it("renders a server outside its volume like any other image, because a changed pod loses its data", () => {
  const podOf = (image: string): string => {
    const [app] = appsIn(settings({ backup, apps: [{ ...common, ...on(image, home) }] }));
    const spec = (app && deploymentSpec(app, {})) as unknown as JsonObject;
    expect(objectsAt(spec, "template", "spec", "containers")).toHaveLength(1);
    return JSON.stringify(spec).replaceAll(image, "image");
  };
  expect(podOf("postgres:17.7")).toBe(podOf("me/app:17.7"));
});
