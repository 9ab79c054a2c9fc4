import { deploymentSpec, podSpec } from "../../../../platform/apps/components/pod";
import { appsIn } from "../../../../platform/apps/model/resolved";
import { inventoryOf } from "../../../../platform/backups/model/inventory";
import { type JsonObject, objectsAt } from "../../../../base/json";
import type { PodSpec } from "../../../../base/kubernetes/kinds/builtIn";
import { lostDatabasesIn } from "../../../../platform/apps/deployed/lostDatabases";
import { filesName } from "../../../../platform/apps/model/names";
import { offeredExemption } from "../../../../config/problems/exemption";
import { isExemptible } from "../../../../config/problems/finding";
import type { Problem } from "../../../../config/problems/problem";
import { validate } from "../../../../platform/settings/validate";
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

const textOf = ({ path, message, fix }: Problem): string => `${path}: ${message}. Fix: ${fix}`;

/** What the checks report of its data directory, its data without a backup, and what its deployed pod would lose. */
function findingsOf(keys: object) {
  const sections = { backup, apps: [{ ...common, ...keys }] };
  const { problems } = validate(settingsInput(sections));
  const exemptions = problems.flatMap(({ finding }) =>
    finding && isExemptible(finding) ? offeredExemption(finding.name, finding.subject) : [],
  );
  const result = validate(settingsInput({ ...sections, policy: { exemptions } }));
  const [app] = result.settings ? appsIn(result.settings) : [];
  if (!result.settings || !app) throw new Error(result.problems.map(textOf).join("\n"));
  const files = { metadata: { name: filesName }, data: app.files };
  const pod = app.schedule === undefined ? (podSpec(app) as PodSpec) : {};
  return {
    refusals: problems.map(textOf),
    warnings: result.warnings.filter(({ message }) => message.includes("lost+found")).map(textOf),
    unsaved: inventoryOf(result.settings)
      .filter((one) => one.namespace === "db" && one.backup.by === "nothing")
      .map(({ name }) => name),
    ofPod: lostDatabasesIn("db", pod, [files]).map(({ directory }) => directory),
  };
}
const none = { refusals: [], warnings: [], unsaved: [], ofPod: [] };

// prettier-ignore
it.each<[object, string, string, object]>([
  [on("postgres:17.7", home), data, `edit 'db': set 'PGDATA: ${home}/pgdata' in 'env'.`, pgdata(home)],
  [on("postgres:17.6"), data, `add '${data}: <GiB>' to 'volumes', and set 'PGDATA: ${data}/pgdata'`, { ...on("postgres:17.6", data), ...pgdata(data) }],
  [on("postgres:17.6"), data, `add '${data}' to 'scratch', and set 'PGDATA: ${data}/pgdata' in 'env' instead`, { scratch: [data], ...pgdata(data) }],
  [{ ...on("postgres:17.6"), scratch: [home] }, data, `add '${data}' to 'scratch'`, { scratch: [data], ...pgdata(data) }],
  [{ ...on("postgres:17.6"), files: { "/docker-entrypoint-initdb.d/a.sql": "SELECT 1" } }, data, "pg_dumpall", { scratch: [data], ...pgdata(data) }],
  [on("mariadb:lts"), "/var/lib/mysql", "mariadb-dump", { scratch: ["/var/lib/mysql"] }],
  [beside({ sidecar: true }), "/var/lib/mysql", "hybrid app shell db --stack <stack> --container sql -- ", on("me/app:1", "/data", "/var/lib/mysql")],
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
  [{ ...on("mysql:8.4", "/var/lib"), args: ["--skip-log-bin"] }, "/var/lib/mysql", "add '/var/lib/mysql: <GiB>' to 'volumes'.", on("mysql:8.4", "/var/lib", "/var/lib/mysql")],
  [on("lscr.io/linuxserver/mariadb:11.4.8", "/var/lib/mysql"), "/config/databases", "add '/config: <GiB>'", on("lscr.io/linuxserver/mariadb:11.4.8", "/var/lib/mysql", "/config")],
  [on("mongo:8", "/data"), "/data/db", "add '/data/db: <GiB>'", on("mongo:8", "/data", "/data/db")],
  [beside({ mounts: [] }), "/var/lib/mysql", "and mount it in 'containers[0].mounts'", { ...beside({ mounts: ["/var/lib/mysql"] }), ...on("me/app:1", "/data", "/var/lib/mysql") }],
])("%j has its data outside its volume, in %s", (keys, directory, edit, corrected) => {
  const { refusals, unsaved, ofPod } = findingsOf(keys);
  expect(refusals).toEqual([expect.stringContaining(`got ${directory}, `)]);
  expect(refusals[0]).toMatch(/Fix: if it runs, save its data first.*app shell.*dump-saved db.*edit 'db'/s);
  expect(refusals[0]).toContain(edit);
  expect([unsaved, ofPod]).toEqual([[`${directory} of db`], [directory]]);
  expect(findingsOf({ ...keys, ...corrected })).toEqual(none);
});

it.each<object>([
  on("postgres:alpine"),
  on("bitnami/postgresql:17.6.0"),
  on("couchdb:3.5"),
  { ...on("postgres:17"), args: ["-D", "/pg"], shmMiB: 64 },
  { ...on("mariadb:11.8"), files: { "/etc/mysql/conf.d/a.cnf": "datadir = /db" } },
  beside({ image: "influxdb:2.7", mounts: [] }),
])("%j is refused without any volume, although its data directory is unknown", (keys) => {
  expect(findingsOf(keys)).toMatchObject({
    refusals: [expect.stringContaining("on a volume, got none, ")],
    unsaved: ["data directory of db"],
    ofPod: [undefined],
  });
});

it.each<object>([
  on("postgres:18.1", home),
  on("timescale/timescaledb-ha:pg17", "/home/postgres"),
  on("postgres:alpine", home),
  on("pgvector/pgvector:0.8.1", home),
  on("kartoza/postgis:17-3.5", home),
  on("timescale/timescaledb:2.17.2-pg16-bitnami", "/bitnami"),
  on("redis:8"),
  on("rabbitmq:4-management"),
  { ...on("couchdb:3.5"), scratch: ["/opt/couchdb/data"] },
  { ...on("postgres:17"), schedule: "0 3 * * *" },
  { ...on("postgres:17", "/dumps"), args: ["pg_dump"] },
  { ...on("postgres:17", "/dumps"), scratch: [data] },
  { ...on("postgres:17", "/dumps"), env: { PGDATA: "/tmp/queue" } },
  { ...on("postgres:17", "/pg"), args: ["-D", "/pg/17"] },
  { ...on("postgres:17", "/pg"), env: { ROOT: "/pg", PGDATA: "$(ROOT)/17" } },
  { ...on("mariadb:11.8", "/db"), files: { "/etc/mysql/conf.d/a.cnf": "datadir = /db" } },
  { ...on("mongo:8", "/db"), args: ["--dbpath", "/db"] },
  { ...beside({ image: "postgres:17", inheritEnv: true }), ...pgdata("/data") },
  { ...on("me/app:1", "/data"), setup: [{ name: "sql", image: "postgres:17", script: "psql" }] },
])("%j is accepted", (keys) => {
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
    const policy = {
      exemptions: [offeredExemption("databases-are-on-volumes", "application 'db'")],
    };
    const [app] = appsIn(settings({ backup, policy, apps: [{ ...common, ...on(image, home) }] }));
    const spec = (app && deploymentSpec(app, {})) as unknown as JsonObject;
    expect(objectsAt(spec, "template", "spec", "containers")).toHaveLength(1);
    return JSON.stringify(spec).replaceAll(image, "image");
  };
  expect(podOf("postgres:17.7")).toBe(podOf("me/app:17.7"));
});
