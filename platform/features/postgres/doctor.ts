import { archiverLog } from "../../../cli/health/backupSteps";
import {
  type Check,
  type CheckContext,
  type Finding,
  ok,
  problem,
  unknown,
} from "../../../cli/health/checks/check";
import { deployedCluster } from "../../../cli/health/doctor/deployedCluster";
import { judgedBackups } from "../../../cli/health/doctor/judgedBackups";
import { isUndeployed } from "../../../cli/health/doctor/undeployed";
import { messageOf } from "../../../base/messageOf";
import type { SyncResult } from "../../../base/processes";
import { clearBases, testedFile } from "../../../migrations/backups/clearArchive";
import { archiveAges, folderOf, inPrimary } from "./backups";
import { clustersOf } from "./clusters";
import { namespace } from "./databases";
import { fullDiskRunbook, volumePath } from "./reserve";
import type { Postgres } from "./schema";

/** An upload takes seconds. An idle cluster writes no WAL, so the age of the last upload alone proves nothing. */
const maximumWaitMinutes = 15;

/** A full disk stops PostgreSQL. That of the shared cluster also has the data of Vault and Galera. */
const maximumDiskPercent = 80;

/** Runs kubectl, or a program in the primary. */
type Exec = (...command: readonly string[]) => Promise<SyncResult>;

const listPods = `kubectl -n ${namespace} get pods`;

/** @param isFailing the operator reports that uploads fail */
async function checkArchive(exec: Exec, cluster: string, isFailing: boolean): Promise<Finding> {
  const subject = `WAL of ${cluster}`;
  const { code, stdout, stderr } = await exec("psql", "-qAtc", archiveAges);
  if (code !== 0) return unknown(subject, stderr.trim(), listPods);
  const [archived = "", waiting = ""] = stdout.trim().split("|");
  const last = archived === "" ? "none is archived yet" : `last archived ${archived} minutes ago`;
  if (Number(waiting) < maximumWaitMinutes)
    return isFailing
      ? problem(subject, `${last}; the last upload failed`, archiverLog(cluster))
      : ok(subject, last);
  return problem(
    subject,
    `${last}; newer WAL has waited for ${waiting} minutes, and fills the disk`,
    archiverLog(cluster),
  );
}

async function checkDisk(kubectl: Exec, exec: Exec, cluster: string): Promise<Finding> {
  const subject = `disk of ${cluster}`;
  const fix = `follow ${fullDiskRunbook}`;
  const object = `clusters.postgresql.cnpg.io/${cluster}`;
  const phase = await kubectl("get", "-n", namespace, object, "-o=jsonpath={.status.phase}");
  if (phase.stdout === "Not enough disk space")
    return problem(subject, "full; an instance has stopped", fix);
  const { stdout, stderr } = await exec("df", "-P", volumePath);
  const percent = /(\d+)%/.exec(stdout)?.[1];
  if (percent === undefined) return unknown(subject, stderr.trim(), listPods);
  if (Number(percent) < maximumDiskPercent) return ok(subject, `${percent} % used`);
  return problem(subject, `${percent} % used; PostgreSQL stops when it is full`, fix);
}

/** One finding for each folder with unencrypted base backups. */
async function checkEncryption(context: CheckContext, own: Postgres): Promise<readonly Finding[]> {
  const { backup } = own;
  if (backup === undefined) return [];
  const bucket = context.bucket.folder(backup);
  const foldersWith = async (file: string): Promise<readonly string[]> =>
    (await bucket.files(`/*-pg*/${file}`)).map(({ path }) => path.replace(/\/.*/, ""));
  const folders = new Set(await foldersWith(clearBases));
  const tested = folders.size > 0 ? await foldersWith(testedFile) : [];
  const used = clustersOf(own, context.settings).map(folderOf);
  return [...folders].map((folder) => {
    const subject = `unencrypted backups in ${backup.bucket}/${backup.prefix}/${folder}`;
    if (!used.includes(folder))
      return problem(subject, "they never expire", "delete that folder once you need none of them");
    if (tested.includes(folder)) return ok(subject, "they expire by the retention");
    const fix = "after 'hybrid up', run: hybrid postgres backup && hybrid backup --test";
    return problem(subject, "they stay until an encrypted backup has passed a test", fix);
  });
}

const primaries: Check = {
  name: "postgres",
  run: async (context) => {
    const { settings } = context;
    const own = settings.features?.find(({ key }) => key === "postgres")?.own as Postgres;
    const cluster = await deployedCluster(context);
    if (cluster === undefined) return [ok("PostgreSQL", "the cluster is not deployed yet")];
    const kubectl: Exec = (...args) =>
      cluster
        .kubectl(args, { readsOnly: true })
        .catch((error: unknown) => ({ code: 1, stdout: "", stderr: messageOf(error) }));
    // The primary is asked also if the objects cannot be listed.
    const { verdicts } = await judgedBackups(context).catch(() => ({ verdicts: [] }));
    const failing = verdicts
      .filter(({ isArchiveFailing }) => isArchiveFailing)
      .map(({ database }) => database);
    const findings = clustersOf(own, settings).map(async ({ name }) => {
      const exec: Exec = (...command) =>
        kubectl(...inPrimary(name, ...command).filter((argument) => argument !== "-i"));
      // The check of the base backups reports a missing bucket.
      const found = await Promise.all([
        checkDisk(kubectl, exec, name),
        ...(own.backup ? [checkArchive(exec, name, failing.includes(name))] : []),
      ]);
      const isNew =
        found.some(({ outcome }) => outcome === "unknown") &&
        (await isUndeployed(context, { kind: "Cluster", namespace, name }));
      return isNew ? [ok(name, "not deployed yet")] : found;
    });
    // The check of the base backups reports a bucket that cannot be listed.
    const unencrypted = checkEncryption(context, own).catch(() => []);
    return (await Promise.all([...findings, unencrypted])).flat();
  },
};

export default [primaries];
