import { images } from "../../catalog/images";
import { resolvedAppsOf } from "../../config/apps/resolved";
import { settings } from "../../tests/support/settings";
import type { Image } from "../realNode/images";
import { serverImages, startDrillBucket } from "./backupServer";
import { command, deployWithBackups } from "./backups";
import { becomesReady, type PodDrill, shellOf } from "./podDrill";
import { remove } from "./sampleApp";

const directory = "/var/opt/gitlab/postgresql";
const asPostgres = "setpriv --reuid gitlab-psql --regid gitlab-psql --clear-groups";
const psql = `${asPostgres} psql -h ${directory} -At`;

/** Starts PostgreSQL with the paths, user and settings of GitLab's, and moves money between accounts while it runs. */
const start = `#!/bin/sh -e
if [ ! -d ${directory}/data ]; then
  mkdir -p ${directory} && chown 996:996 ${directory}
  ${asPostgres} initdb -D ${directory}/data -E UTF8
  echo 'local all all peer' >${directory}/data/pg_hba.conf
  printf '%s\\n' "unix_socket_directories = '${directory}'" "listen_addresses = ''" 'wal_level = minimal' \\
    'max_wal_senders = 0' >>${directory}/data/postgresql.conf
fi
rm -f ${directory}/data/postmaster.pid ${directory}/.s.PGSQL.*
exec ${asPostgres} postgres -D ${directory}/data
`;

const postgresImage: Image = {
  name: "ghcr.io/me/omnibus:1",
  debian: ["libc-bin", "coreutils", "findutils", "sed", "util-linux"],
  conda: ["postgresql=17", "pgvector"],
  texts: {
    "/usr/local/bin/start": start,
    "/etc/passwd": `root:x:0:0::/root:/bin/sh\ngitlab-psql:x:996:996::${directory}:/bin/sh\n`,
    "/etc/group": "root:x:0:\ngitlab-psql:x:996:\n",
  },
  env: { LANG: "C.UTF-8" },
  entrypoint: ["start"],
};

const pythonImage: Image = { name: images.python, debian: ["python3"] };

const create = `CREATE TABLE accounts AS SELECT i AS id, 0 AS money FROM generate_series(1, 50000) i;
  ALTER TABLE accounts ADD PRIMARY KEY (id), OWNER TO gitlab; CREATE TABLE transfers (id serial)`;
const transfer = `UPDATE accounts SET money = money + 1 WHERE id = $((RANDOM + 1));
  UPDATE accounts SET money = money - 1 WHERE id = $((RANDOM + 1)); INSERT INTO transfers DEFAULT VALUES`;

export const consistentCopies: PodDrill = {
  name: "backups of PostgreSQL",
  description:
    "GitLab's script copies a real PostgreSQL during writes, and the restored server starts",
  images: [postgresImage, pythonImage, ...serverImages],
  run: async (context) => {
    const [gitlab] = resolvedAppsOf(
      settings({ apps: [{ use: "gitlab", hostname: "git.example.org" }] }),
    );
    await startDrillBucket(context.stage);
    await deployWithBackups(context, {
      name: "omnibus",
      image: postgresImage.name,
      user: 0,
      podSecurity: "baseline",
      memoryMiB: 256,
      volumes: { "/var/opt/gitlab": 1 },
      healthCommand: ["pg_isready", "-h", directory],
      backupCopies: gitlab?.app.backupCopies ?? {},
      sqlite: ["/var/opt/gitlab/*.db"],
    });
    await becomesReady(context, "omnibus");
    const shell = shellOf(context, "omnibus", "deployment/omnibus");
    const sql = (text: string) => shell(`${psql} -q -d production -c "${text}"`);
    await shell(
      `${psql} -d template1 -c 'CREATE ROLE gitlab' -c 'CREATE DATABASE production OWNER gitlab'`,
    );
    context.check("creates the tables", await sql(create), "");
    await shell(
      `while ${psql} -q -d production -c "${transfer}"; do sleep 0.2; done >/dev/null 2>&1 &`,
    );
    await command(context, "app", "backup", "omnibus");
    await sql("DROP TABLE accounts");
    await command(context, "app", "restore", "omnibus", "--replace");
    await becomesReady(context, "omnibus");
    const query = `SELECT count(*), sum(money), (SELECT count(*) > 0 FROM transfers),
      (SELECT tableowner FROM pg_tables WHERE tablename = 'accounts'), current_setting('wal_level') FROM accounts`;
    context.check(
      "accounts, their sum, transfers, owner and settings",
      await sql(query),
      "50000|0|t|gitlab|minimal",
    );
    const log = await context.stage.kubectl("logs", "-n", "omnibus", "deployment/omnibus");
    context.check(
      "the server needs a recovery",
      /not properly shut down|interrupted/.test(log),
      false,
    );
    await remove(context, "omnibus");
  },
};
