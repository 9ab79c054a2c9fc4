import type * as k8s from "@pulumi/kubernetes";
import { jobs } from "../../catalog/containers";
import { images } from "../../catalog/images";
import { resourcesOf } from "../../catalog/values";
import type { BucketSettings } from "../../config/sections/bucket";
import type { Site } from "../../config/sections/settings";
import { onSite } from "../../config/names/siteLabel";
import { bucketUpload, sourceFile } from "../shared/uploads/bucketUpload";
import { derivedRecipient, recipientVariable, sealScript } from "../shared/uploads/sealBackup";
import { snapshotJob, snapshotUser } from "../shared/uploads/snapshotJob";
import { unprivileged } from "../shared/workloads/unprivileged";
import { backupSecret } from "./databaseObjects";
import { powerDnsDatabase } from "./galera/accounts";
import { schemaStatements, tables } from "./galera/schema";
import {
  databaseClientLabel,
  dnsBackupPattern,
  dumpSuffix,
  galeraPrimary,
  passwordKey,
  passwordSecret,
} from "./names";

const work = "/backup";
const reader = "pdns-reader";

/** The rows are replaced in one transaction, so name servers never see empty zones, and a cut file changes nothing. */
const head = [
  "SET NAMES utf8mb4",
  `CREATE DATABASE IF NOT EXISTS ${powerDnsDatabase}`,
  `USE ${powerDnsDatabase}`,
  ...schemaStatements(),
  "START TRANSACTION",
  ...tables.map(({ name }) => `DELETE FROM ${name}`),
];

/**
 * Writes the SQL that restores the database to `dump.sql.gz`. Its source is the id that Galera gives a new database.
 * `MYSQL_PWD` has the password of the reader.
 */
export const dumpScript = (directory: string, host: string): string => `
set -eu
umask 077
cd ${directory}
cat >dump.sql <<'SQL'
${head.join(";\n")};
SQL
mariadb-dump --host=${host} --user=${reader} --skip-ssl --single-transaction --default-character-set=utf8mb4 \\
  --compact --no-create-info --complete-insert --skip-triggers --no-tablespaces --skip-no-autocommit \\
  ${powerDnsDatabase} ${tables.map(({ name }) => name).join(" ")} >>dump.sql
mariadb --host=${host} --user=${reader} --skip-ssl --batch --execute="SHOW STATUS LIKE 'wsrep_cluster_state_uuid'" |
  awk 'NR == 2 { print $2 }' >${sourceFile}
echo 'COMMIT;' >>dump.sql
gzip --force dump.sql
`;

/** Encrypts the result of `dumpScript` for the derived identity and for `recipients`. */
export const sealDumpScript = (directory: string, recipients: readonly string[] = []): string =>
  sealScript(directory, [derivedRecipient, ...recipients], "dump.sql.gz", dumpSuffix);

interface DnsBackup {
  readonly bucket: BucketSettings;
  readonly recipients?: readonly string[] | undefined;
  /** That of the Galera nodes. */
  readonly image: string;
  readonly site: Site;
}

/** The CronJob that dumps the DNS database, encrypts the dump and uploads it. */
export function dnsBackupSpec({
  bucket,
  recipients,
  image,
  site,
}: DnsBackup): k8s.types.input.batch.v1.CronJobSpec {
  const resources = resourcesOf(jobs.databaseBackup);
  const home = { name: "HOME", value: work };
  const password = { secretKeyRef: { name: passwordSecret(reader), key: passwordKey } };
  const common = {
    resources,
    securityContext: unprivileged,
    volumeMounts: [{ name: "work", mountPath: work }],
  };
  const spec = {
    automountServiceAccountToken: false,
    nodeSelector: onSite(site),
    securityContext: snapshotUser,
    initContainers: [
      {
        name: "save",
        image,
        command: ["/bin/sh", "-c", dumpScript(work, galeraPrimary)],
        env: [home, { name: "MYSQL_PWD", valueFrom: password }],
        ...common,
      },
      {
        name: "seal",
        image: images.age,
        command: ["/bin/sh", "-c", sealDumpScript(work, recipients)],
        env: [home, recipientVariable],
        ...common,
      },
    ],
    containers: [
      bucketUpload({
        settings: bucket,
        directory: work,
        pattern: dnsBackupPattern,
        secretName: backupSecret.name,
        resources,
      }),
    ],
    volumes: [{ name: "work", emptyDir: { sizeLimit: "2Gi" } }],
  };
  return snapshotJob(bucket.cron, spec, databaseClientLabel);
}
