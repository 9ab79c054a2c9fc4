import type { Image } from "../../grounds/realNode/images";
import { appBackups } from "../../grounds/daemons/volumes/bucket";
import { idleCron } from "../../grounds/idleCron";
import { hybrid } from "../../harness/hybrid";
import { serverImages, serverIsReady, startDrillBucket } from "./backupServer";
import {
  becomesReady,
  type Context,
  type PodDrill,
  shellOf,
} from "../../grounds/realNode/pods/podDrill";
import { deploy, remove, rootImage, type SampleApp } from "./sampleApp";
import { busyboxImage } from "../../grounds/realNode/pods/busyboxImage";

/*
 * The images have the paths, variables and network accounts of the official ones. Small buffers and frequent checkpoints
 * make both servers write their files all the time.
 */

const mariadb: Image = {
  name: "mariadb:10.11",
  debian: ["mariadb-server-core", "mariadb-client-core"],
  texts: {
    "/start": `#!/bin/sh -e
      set -- --no-defaults --datadir=/var/lib/mysql --skip-name-resolve --innodb-log-file-size=4M
      [ -d /var/lib/mysql/mysql ] || mariadb-install-db "$@" --skip-test-db --auth-root-authentication-method=normal
      printf '%s\\n' "CREATE DATABASE IF NOT EXISTS shop;" "GRANT ALL ON shop.* TO $MARIADB_USER IDENTIFIED BY '$MARIADB_PASSWORD';" >/tmp/init
      exec mariadbd "$@" --socket=/tmp/socket --init-file=/tmp/init --innodb-buffer-pool-size=8M`,
    "/usr/local/bin/sql": '#!/bin/sh\nexec mariadb -S /tmp/socket -u root -NB shop "$@"',
  },
  entrypoint: ["/start"],
};

const postgres: Image = {
  name: "postgres:18",
  conda: ["postgresql=18", "pgvector"],
  env: { PGDATA: "/var/lib/postgresql/18/docker" },
  texts: {
    "/etc/passwd": "root:x:0:0::/root:/bin/sh\npostgres:x:999:999::/tmp:/bin/sh\n",
    "/start": `#!/bin/sh -e
      mkdir -p "$PGDATA" && chmod 00700 "$PGDATA"
      if [ ! -s "$PGDATA/PG_VERSION" ]; then
        initdb --no-sync -U "$POSTGRES_USER" --pwfile "$POSTGRES_PASSWORD_FILE"
        echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
      fi
      exec postgres -h '*' -k /tmp -c fsync=off -c shared_buffers=1MB -c min_wal_size=32MB -c max_wal_size=32MB`,
    "/usr/local/bin/sql": '#!/bin/sh\nexec psql -h /tmp -U maps -qAt postgres "$@"',
  },
  entrypoint: ["/start"],
};

interface Case {
  readonly app: SampleApp;
  readonly container: string;
  /** A query of the numbers 1 to 20000. */
  readonly numbers: string;
  /** Runs between the transfers. */
  readonly checkpoint: string;
  readonly changePassword: string;
}

const cases: readonly Case[] = [
  {
    // A side container with a user of its own, and its password in a file.
    app: {
      name: "maps",
      image: rootImage.name,
      user: 1_000,
      podSecurity: "baseline",
      stopSeconds: 10,
      volumes: { "/db": 1 },
      secrets: { PASSWORD: { generate: 32 } },
      templates: { "/run/secrets/db": "$(PASSWORD)" },
      containers: [
        {
          name: "db",
          image: postgres.name,
          user: 999,
          memoryMiB: 128,
          port: 5432,
          env: { POSTGRES_USER: "maps", POSTGRES_PASSWORD_FILE: "/run/secrets/db" },
          mounts: { "/var/lib/postgresql": "/db", "/run/secrets/db": "/run/secrets/db" },
        },
      ],
    },
    container: "db",
    numbers: "seq FROM generate_series(1, 20000) seq",
    checkpoint: "CHECKPOINT;",
    changePassword: "ALTER ROLE maps PASSWORD 'other'",
  },
  {
    // The whole volume is the data directory, and nobody knows the password of root.
    app: {
      name: "shop",
      image: mariadb.name,
      user: 999,
      ports: [{ port: 3306 }],
      volumes: { "/var/lib/mysql": 1 },
      env: { MARIADB_RANDOM_ROOT_PASSWORD: "yes", MARIADB_USER: "shop" },
      secrets: { MARIADB_PASSWORD: { generate: 32 } },
    },
    container: "shop",
    numbers: "seq FROM seq_1_to_20000",
    checkpoint: "",
    changePassword: "SET PASSWORD FOR shop = PASSWORD('other')",
  },
];

async function losesAndRestores(context: Context, one: Case): Promise<void> {
  const { name } = one.app;
  const shell = shellOf(context, name, `deployment/${name}`, one.container);
  const sql = (statements: string) => shell(`echo "${statements};" | sql`);
  const command = async (code: number, ...args: readonly string[]): Promise<string> => {
    const result = await hybrid(args, { variables: { KUBECONFIG: context.stage.kubeconfigFile } });
    context.check(`hybrid ${args.join(" ")}`, result.code === code || result.output, true);
    return result.output;
  };
  const answers = () => context.eventually("the server answers", "1", () => sql("SELECT 1"));
  const transfers = async () => Number(await sql("SELECT count(*) FROM transfers"));
  const sums = `SELECT concat(count(*), ' ', sum(money) - (SELECT count(*) FROM transfers), ' ',
    sum(money) - (SELECT sum(money) FROM banks)) FROM accounts`;
  // Like an application, it goes on after a deadlock with the lock of the backup.
  const write = () =>
    shell(`sh -c 'while sleep 1; do while sleep 0.05; do
      for table in accounts banks; do change="$change UPDATE $table SET money = money + 1 WHERE id = $((RANDOM % 20000 + 1));"; done
      echo "BEGIN; $change INSERT INTO transfers VALUES (1); COMMIT; ${one.checkpoint}"; change=
    done | sql; done' >/tmp/writer 2>&1 </dev/null &`);

  await deploy(context, [one.app], { appBackups: { ...appBackups, cron: idleCron } });
  await serverIsReady(context.stage);
  await becomesReady(context, name);
  const tables = ["accounts", "banks"].map(
    (table) => `CREATE TABLE ${table} (id int PRIMARY KEY, money int, padding text);
      INSERT INTO ${table} SELECT seq, 0, repeat(md5(concat(seq)), 20) FROM (SELECT ${one.numbers}) numbers;`,
  );
  context.check("tables", await sql(`${tables.join("")} CREATE TABLE transfers (money int)`), "");
  await write();
  await context.eventually("the writer runs", true, async () => (await transfers()) > 20, 60);
  const before = await transfers();
  const saved = /snapshot (\w+) saved/.exec(await command(0, "app", "backup", name))?.[1] ?? "none";
  const after = await transfers();
  await context.eventually("the writer goes on", true, async () => (await transfers()) > after);

  // Without a copy, the backup has the original files.
  const oldFile = '"${PGDATA:-/var/lib/mysql}/old"';
  await shell(`touch ${oldFile}`);
  await sql(one.changePassword);
  const failure = await command(1, "app", "backup", name);
  context.check("a copy without a login is reported", /denied|authentication/.test(failure), true);

  await shell(`rm ${oldFile}`);
  await command(0, "app", "restore", name);
  await answers();
  context.check(
    "an old file joins no data directory",
    await shell(`test -e ${oldFile}; echo $?`),
    "1",
  );

  await command(0, "app", "restore", name, "--replace", "--at", saved);
  await answers();
  context.check("rows, and the differences of three sums", await sql(sums), "20000 0 0");
  const restored = await transfers();
  context.measure("transfers before, in and after the backup", [before, restored, after].join());
  context.check("it is from the time of the backup", before < restored && restored <= after, true);
  await remove(context, name);
}

export const databases: PodDrill = {
  name: "databases",
  description: "MariaDB and PostgreSQL are backed up under writes, and return with equal sums",
  images: [mariadb, postgres, rootImage, busyboxImage, ...serverImages],
  run: async (context) => {
    await startDrillBucket(context.stage);
    for (const one of cases) await context.step(one.app.name, () => losesAndRestores(context, one));
  },
};
