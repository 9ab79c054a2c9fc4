import { execFile, spawn } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { backupJob, restoreJob } from "../../platform/apps/components/volumeBackup";
import { type AppInput, appSchema } from "../../platform/apps/section";
import { databaseServersOf } from "../../platform/backups/model/databaseServers";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../base/json";
import { scriptFile } from "../../base/kubernetes/scriptFile";
import { completeAppIn } from "../../platform/apps/model/apps";
import { root } from "../../base/root";
import { validate } from "../../platform/settings/validate";
import { features } from "../../platform/features";
import { packViolations } from "../features/packViolations";
import { CiliumPolicies } from "../support/ciliumPolicies";
import { recordStack } from "../support/featureExamples";
import { settings, settingsInput } from "../support/settings";
import { workloadsIn } from "../support/workloads";
import { hangSeconds } from "../support/hang";

const backup = { bucket: "backups", endpoint: "https://s3.example.net" };
const generated = { generate: 32 };
const common = { name: "db", site: "home", user: 999, volumes: { "/data": 1 } } as const;
const mariadb: AppInput = {
  ...common,
  image: "mariadb:11.8",
  volumes: { "/var/lib/mysql": 1 },
  secrets: { MARIADB_ROOT_PASSWORD: generated, OTHER: generated },
};
const side = {
  name: "pg",
  image: "postgis/postgis:18-3.6",
  user: 999,
  env: { POSTGRES_PASSWORD_FILE: "/run/secrets/db" },
  mounts: { "/var/lib/postgresql": "/data/pg", "/run/secrets/db": "/run/secrets/db" },
};
const maps: AppInput = {
  ...common,
  name: "maps",
  image: "example.org/maps:1",
  user: 1_000,
  port: 8080,
  podSecurity: "baseline",
  sqlite: ["/data/*.db"],
  secrets: { PASSWORD: generated },
  templates: { "/run/secrets/db": "$(PASSWORD)" },
  containers: [side],
};
const mongo: AppInput = {
  ...common,
  name: "mongo",
  image: "mongo:8",
  args: ["--dbpath", "/data"],
  ports: [{ port: 27017 }],
};
const dumped: AppInput = {
  ...mongo,
  secrets: { PASSWORD: generated, OTHER: generated },
  backupCopies: { "/data/dump": 'echo "${PASSWORD}" | dump --host "$HYBRID_POD" >"$COPY"' },
};

const resolved = (app: AppInput) => completeAppIn({}, appSchema.parse(app));

function podOf(app: AppInput, job = backupJob): JsonObject {
  const bucket = settings({ appBackups: backup }).appBackups;
  const spec = bucket && (job(resolved(app), bucket) as unknown as JsonObject);
  return objectAt(spec, "jobTemplate", "spec", "template", "spec");
}

describe("a database server", () => {
  it.each([
    ["mysql:8.4", "mysql"],
    ["lscr.io/linuxserver/mariadb:11.4.8", "mysql"],
    ["bitnamilegacy/mariadb:11", "mysql"],
    ["postgres:18-alpine", "postgres"],
    ["pgvector/pgvector:pg17", "postgres"],
    [`ghcr.io/immich-app/postgres:14-vectorchord0.4.3@sha256:${"0".repeat(64)}`, "postgres"],
    ["tensorchord/pgvecto-rs:pg14-v0.2.0", "postgres"],
    ["prometheuscommunity/postgres-exporter:v0.17.1", undefined],
  ])("in %s is %s", (image, engine) => {
    expect(databaseServersOf(resolved({ ...common, image }))[0]?.engine).toBe(engine);
  });

  it.each<[Partial<AppInput>, number]>([
    [{}, 5432],
    [{ env: { PGPORT: 5433 } }, 5433],
    [{ args: ["-c", "port=5434"] }, 5434],
    [{ args: ["-p", "5435"] }, 5435],
    [{ ports: [{ port: 5436 }] }, 5436],
    [{ env: { REPORT: "1" }, ports: [{ port: 9187 }, { port: 5432 }] }, 5432],
  ])("with %j has the port %d", (keys, port) => {
    const [server] = databaseServersOf(resolved({ ...common, image: "postgres:17", ...keys }));
    expect(server?.port).toBe(port);
  });

  it.each<[Partial<AppInput>, string[]]>([
    [{ env: { PGDATA: "/data/pgdata/" } }, ["/data/pgdata"]],
    [{ env: { PGDATA: "/tmp/queue" } }, []],
    [{ skipBackup: ["/data"] }, []],
  ])("with %j has its data in %j", (keys, paths) => {
    const servers = databaseServersOf(resolved({ ...common, image: "postgres:17", ...keys }));
    expect(servers.flatMap(({ places }) => places.map((one) => one.path))).toEqual(paths);
  });
});

describe("the pod of a backup", () => {
  it("runs the server's image with its login alone, unless the application is stopped", () => {
    expect(podOf(mariadb)["initContainers"]).toMatchObject([
      {
        image: "mariadb:11.8",
        args: ["server-0", "mysql", "db-backup.db", "3306", "/volumes/var-lib-mysql"],
        env: [{ name: "MARIADB_ROOT_PASSWORD", valueFrom: { secretKeyRef: { name: "program" } } }],
      },
      { name: "sqlite" },
    ]);
    expect(podOf({ ...mariadb, stopped: true })["initContainers"]).toBeUndefined();
  });

  const unknown = { image: "postgres:alpine" };
  const client = { name: "dump", image: "postgres:17", command: ["sh", "-c", "pg_dump"] };
  const twoVolumes = { volumes: { "/var/lib/mysql": 1, "/dumps": 1 } };
  const leftOut = { ...twoVolumes, skipBackup: ["/var/lib/mysql"] };

  it.each<[string, Partial<AppInput>, boolean[]]>([
    ["a server", {}, [true]],
    ["a server outside its volume", { image: "postgres:17", env: { PGDATA: "/pg" } }, [true]],
    ["an unknown version", unknown, [true]],
    ["a server behind a script", { command: ["/start"] }, [true]],
    [
      "a client beside a server",
      { ...unknown, containers: [{ ...client, memoryMiB: 8 }] },
      [true, false],
    ],
    ["data in skipBackup", leftOut, [false]],
    ["another publisher's data in skipBackup", { ...leftOut, image: "me/mariadb:1" }, [false]],
    ["data in scratch", { volumes: { "/dumps": 1 }, scratch: ["/var/lib/mysql"] }, [false]],
  ])("for %s expects data on the volumes: %#", (_, keys, expected) => {
    const steps = objectsAt(podOf({ ...mariadb, ...keys }), "initContainers").slice(0, -1);
    expect(steps.map(({ command }) => JSON.stringify(command).includes("elif true &&"))).toEqual(
      expected,
    );
  });

  it("has no step for a server with copyDatabases: false, and still reads its files as root", () => {
    const pod = podOf({ ...maps, copyDatabases: false });
    expect(objectsAt(pod, "initContainers").map(({ name }) => name)).toEqual(["sqlite"]);
    expect(pod["securityContext"]).toMatchObject({ runAsUser: 0 });
  });

  it("has no step for SQLite with copyDatabases: false in an application without a server", () => {
    const app = { ...common, image: "example.org/app:1", copyDatabases: false };
    expect(podOf(app)["initContainers"]).toBeUndefined();
  });

  it("fails the copy of a script that hangs", async () => {
    const base = mkdtempSync(path.join(tmpdir(), "copy-"));
    const [step = {}] = objectsAt(podOf(dumped), "initContainers");
    const [, , runner = ""] = step["command"] as string[];
    const script = runner
      .replaceAll(/\/volumes\/\.copies|\/tmp/g, base)
      .replace("KILL 82800", "KILL 1");
    await promisify(execFile)("/bin/sh", ["-c", script, "sh", "copy-0", "/data/dump", "sleep 20"]);
    expect(readFileSync(`${base}/failed`, "utf8")).toContain("killed: it ran for 23 hours");
    rmSync(base, { recursive: true });
  });

  it("has the file with the password of a side container", () => {
    const pod = podOf(maps);
    const steps = objectsAt(pod, "initContainers");
    expect(steps.map(({ name }) => name)).toEqual(["templates", "server-0", "sqlite"]);
    expect(steps[1]?.["args"]).toContain("/volumes/data/pg");
    const mounts = steps.flatMap((step) => objectsAt(step, "volumeMounts"));
    expect(mounts.map(({ mountPath }) => mountPath)).toContain("/run/secrets/db");
    const volumes = objectsAt(pod, "volumes").map(({ name }) => name);
    expect(volumes).toEqual(expect.arrayContaining(mounts.map(({ name }) => name)));
  });

  it("is root for a server with another user, but not for the application's own copies", () => {
    for (const job of [backupJob, restoreJob])
      expect(podOf(maps, job)["securityContext"]).toMatchObject({ runAsUser: 0 });
    const scripted = { ...maps, backupCopies: { "/data/dump": "true" } };
    const [, script] = objectsAt(podOf(scripted), "initContainers");
    expect(script?.["securityContext"]).toMatchObject({ runAsUser: 1_000 });
    expect(podOf(mariadb)["securityContext"]).toMatchObject({ runAsUser: 999 });
  });

  it("gives a script the variables that it names", () => {
    expect(objectsAt(podOf(dumped), "initContainers")[0]?.["env"]).toMatchObject([
      { name: "PASSWORD", valueFrom: {} },
      { name: "HYBRID_POD", value: "mongo-backup.mongo" },
    ]);
  });

  it("passes the policy pack, and alone reaches the ports of its own application's servers", async () => {
    const sections = settingsInput({ backup, apps: [mariadb, maps, dumped] });
    const { requests } = await recordStack(sections, features);
    expect(await packViolations(sections, requests)).toEqual([]);
    const objects = requests.map(({ properties }) => properties);
    const network = new CiliumPolicies(objects.filter((one) => "kind" in one));
    const connects = (from: string, to: string, port: number): boolean | undefined => {
      const [client, server] = [from, to].map((id) =>
        workloadsIn(objects).find((one) => one.id === id),
      );
      return client && server && network.connects(client, server, port);
    };
    expect(connects("db/backup", "db/db", 3306)).toBe(true);
    expect(connects("maps/backup", "maps/maps", 5432)).toBe(true);
    expect(connects("mongo/backup", "mongo/mongo", 27017)).toBe(true);
    expect(connects("maps/backup", "maps/maps", 8080)).toBe(false);
    expect(connects("maps/backup", "db/db", 3306)).toBe(false);
    expect(connects("maps/maps", "db/db", 3306)).toBe(false);
    const services = objects.filter(({ kind }) => kind === "Service");
    expect(services.map((one) => textAt(one, "metadata", "name"))).toContain("maps-backup");
  });
});

describe("the preview", () => {
  const warningsOf = (app: AppInput, sections: object = { backup }) => {
    const { problems, warnings } = validate(settingsInput({ ...sections, apps: [app] }), features);
    expect(problems).toEqual([]);
    return warnings.filter(({ message }) => message.includes("may be unusable"));
  };
  const own = { ...common, image: "example.org/app:1" };
  const kuma = { ...common, image: "louislam/uptime-kuma:2" };
  const redis = { ...common, image: "redis:8" };

  it.each<[string, AppInput, string, string]>([
    ["MongoDB", mongo, "image", "'backupCopies'"],
    ["Bitnami's PostgreSQL", { ...own, image: "bitnami/postgresql:17" }, "image", "'backupCopies'"],
    ["an own image", { ...own, volumes: { "/var/lib/mysql": 1 } }, "image", "'backupCopies'"],
    ["Redis with a log", { ...redis, args: ["--appendonly", "yes"] }, "image", "'backupCopies'"],
    [
      "a side container",
      {
        ...own,
        containers: [{ name: "mongo", image: "mongo:8", mounts: { "/data/db": "/data" } }],
      },
      "containers[0].image",
      "'backupCopies'",
    ],
    ["no password", { ...mariadb, secrets: {} }, "secrets", "as MYSQL_ROOT_PASSWORD at "],
    [
      "no copy",
      { ...mariadb, secrets: {}, copyDatabases: false },
      "copyDatabases",
      "'backupCopies'",
    ],
    ["another user", { ...maps, podSecurity: "restricted" }, "containers[0].user", "baseline"],
  ])("warns of %s, if there are backups", (_, app, key, fix) => {
    const warnings = warningsOf(app);
    expect(warnings.map((one) => one.path)).toEqual([`apps[0].${key}`]);
    expect(JSON.stringify(warnings)).toContain(fix);
    expect(warningsOf(app, {})).toEqual([]);
  });

  it.each<AppInput>([
    mariadb,
    maps,
    dumped,
    own,
    redis,
    { ...mongo, skipBackup: ["/data"] },
    { ...mongo, stopped: true },
    { ...mariadb, copyDatabases: false, backupCopies: { "/var/lib/mysql/all.sql.gz": "dump" } },
    kuma,
  ])("is silent for %j", (app) => {
    expect(warningsOf(app)).toEqual([]);
  });
});

describe("databaseCopy.sh without a server", () => {
  const scratch = mkdtempSync(path.join(tmpdir(), "copy-"));
  afterAll(() => {
    rmSync(scratch, { recursive: true });
  });

  /** A volume with a data directory of PostgreSQL. */
  function volume(engine = "postgres", needsData = true) {
    const base = mkdtempSync(path.join(scratch, "case-"));
    const [live, copies] = [`${base}/my data/docker`, `${base}/copies`];
    for (const one of ["global", "pg_wal", "pg_tblspc"])
      mkdirSync(`${live}/${one}`, { recursive: true, mode: 0o700 });
    mkdirSync(copies);
    for (const file of ["global/pg_control", "pg_wal/01", "PG_VERSION", "postmaster.pid"])
      writeFileSync(`${live}/${file}`, "18");
    const script = scriptFile(`${root}/platform/apps/components`, "databaseCopy.sh", {
      COPIES: copies,
      LIMIT_SECONDS: hangSeconds,
      NEEDS_DATA: String(needsData),
    });
    const args = ["-c", script, "sh", "s", engine, `${base}/no-socket`, "1", `${base}/my data`];
    const copy = async (env = process.env) => {
      await promisify(execFile)("/bin/sh", args, { env });
      const read = (name: string) =>
        existsSync(`${copies}/${name}`) ? readFileSync(`${copies}/${name}`, "utf8") : undefined;
      return { index: read("index"), failed: read("failed") };
    };
    return { base, live, copied: `${copies}/s-1/docker`, copy };
  }

  it.concurrent("copies files at rest", async () => {
    const { live, copied, copy } = volume();
    expect(await copy()).toEqual({ index: `s-1 ${live}\n` });
    expect(readFileSync(`${copied}/pg_wal/01`, "utf8")).toBe("18");
    expect(statSync(`${copied}/pg_tblspc`).mode & 0o777).toBe(0o700);
    expect(existsSync(`${copied}/postmaster.pid`)).toBe(false);
  });

  it.concurrent("reports files that change, and keeps no copy", async () => {
    const { live, copied, copy } = volume();
    writeFileSync(`${live}/pg_wal/01`, "");
    const writer = spawn("sh", ["-c", "while echo >>pg_wal/01; do sleep 0.1; done"], {
      cwd: live,
    });
    const result = await copy().finally(() => writer.kill());
    expect(result).toEqual({ failed: expect.stringContaining("POSTGRES_PASSWORD") as string });
    expect(existsSync(copied)).toBe(false);
  });

  const denied = "ERROR 1045 (28000): Access denied for user";
  const beforeTls = "ERROR 2002 (HY000): The following error cannot be verified: 1130 - Host";
  const started = 'mv "$base/later" "$base/my data/docker"';

  it.concurrent.each<[string, string, boolean, boolean]>([
    ["postgres", "exit 0", true, true],
    ["postgres", "exit 1", true, true],
    ["postgres", "exit 2", true, false],
    ["postgres", "exit 0", false, false],
    ["postgres", started, true, false],
    ["mysql", "echo 1", true, true],
    ["mysql", `echo '${denied}' >&2; exit 1`, true, true],
    ["mysql", `echo '${beforeTls}' >&2; exit 1`, true, true],
    ["mysql", "echo 'ERROR 2002 (HY000): Cannot connect (115)' >&2; exit 1", true, false],
  ])(
    "without data of %s, after `%s`, expected: %s, fails: %s",
    async (engine, answer, needsData, fails) => {
      const { base, live, copy } = volume(engine, needsData);
      renameSync(live, `${base}/later`);
      for (const name of ["pg_isready", "mariadb"])
        writeFileSync(`${base}/${name}`, `#!/bin/sh\n${answer}\n`, { mode: 0o755 });
      const { failed } = await copy({ base, PATH: `${base}:${process.env["PATH"]}` });
      expect(failed).toEqual(fails ? expect.stringContaining("Fix: save a dump first") : undefined);
    },
  );

  it("reports an image without find", async () => {
    const failed = expect.stringContaining("lacks the program find") as string;
    expect(await volume().copy({ PATH: scratch })).toEqual({ failed });
  });

  it.concurrent("reports tables in another directory", async () => {
    const { live, copy } = volume();
    symlinkSync("/elsewhere", `${live}/pg_tblspc/16384`);
    expect(await copy()).toEqual({ failed: expect.stringContaining("all its tables") as string });
  });
});
