import type { Drill } from "../../../harness/drill";
import { becomesReady, type Context } from "../../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../../grounds/realNode/stage";
import { stepOf } from "../../../harness/runbooks/page";
import { runCommands } from "../../../harness/runbooks/runCommands";
import { appBackups, bucketHost } from "../../../grounds/daemons/volumes/bucket";
import { archiveServer, inPrimary } from "../../../../../platform/features/postgres/backups";
import { namespace } from "../../../../../platform/features/postgres/databases";
import { serveBucket } from "../databases";
import {
  apps,
  areApplied,
  becomesHealthy,
  install,
  sqlOf,
} from "../../../grounds/realNode/postgres/deployment";
import { findingsOf } from "../findings";
import { backUp, hybrid } from "../hybrid";
import { addStorageClasses } from "../restores";
import {
  addDisks,
  type ClusterName,
  clusters,
  freeMiB,
  leaveFree,
  removeOtherData,
  reserveMiB,
} from "./disks";
import { databaseCount, formerObjects, oneNodeProgram } from "./stack";

const appOf = { postgres: "wiki", "photos-db": "photos" } as const;
const insert = "INSERT INTO writes DEFAULT VALUES RETURNING id";

const runbook = ({ stage }: Context, step: string, cluster: ClusterName): Promise<string> =>
  runCommands(stepOf(`postgres#${step}`), {
    KUBECONFIG: stage.kubeconfigFile,
    NAMESPACE: namespace,
    CLUSTER: cluster,
    POD: `${cluster}-1`,
  });

/** Nothing listens on that port of the drill's server. */
const unreachable = { ...appBackups, endpoint: `https://${bucketHost}:444/` };

async function useBucket({ stage }: Context, bucket: typeof appBackups): Promise<void> {
  const objects = (await oneNodeProgram(bucket)).objectsOf("features");
  await stage.apply(objects.filter(({ kind }) => kind === "DaemonSet"));
  await stage.kubectl("rollout", "status", "-n", namespace, `daemonset/${archiveServer.name}`);
}

/** Commits a row in each WAL segment, until the instance stops. @returns the acknowledged rows */
async function fill(context: Context, cluster: ClusterName): Promise<readonly string[]> {
  const acknowledged: string[] = [];
  // What five minutes do.
  const nextSegment = inPrimary(
    cluster,
    "psql",
    "-c",
    "SELECT pg_switch_wal()",
    "-c",
    "CHECKPOINT",
  );
  const hasStopped = async (): Promise<boolean> => {
    const id = await sqlOf(context, appOf[cluster])(insert);
    if (/^\d+$/.test(id)) {
      acknowledged.push(id);
      await context.stage.kubectl(...nextSegment);
      return false;
    }
    const status = await runbook(context, "look", cluster);
    return new RegExp(` ${cluster} .*Not enough disk space`).test(status);
  };
  await context.eventually(`${cluster} stops on its full disk`, true, hasStopped, 600);
  context.check("rows were committed meanwhile", acknowledged.length > 0, true);
  return acknowledged;
}

async function hasRows(
  context: Context,
  cluster: ClusterName,
  ids: readonly string[],
): Promise<void> {
  const sql = sqlOf(context, appOf[cluster]);
  const count = `SELECT count(*) FROM writes WHERE id IN (${ids.join()})`;
  await context.eventually(
    `${cluster} has all ${ids.length} acknowledged rows`,
    String(ids.length),
    () => sql(count),
    400,
  );
  context.check(`${cluster} accepts writes`, /^\d+$/.test(await sql(insert)), true);
}

const walWaits = async (context: Context, cluster: ClusterName): Promise<boolean> =>
  !(await runbook(context, "cause", cluster)).startsWith("waiting WAL|0 bytes");

async function deployFormer(context: Context): Promise<void> {
  await addDisks(context);
  await serveBucket(context);
  await addStorageClasses(context);
  const program = await oneNodeProgram();
  await install(context, program, formerObjects(program));
  for (const cluster of clusters) await becomesHealthy(context, cluster, 1);
  await areApplied(context, databaseCount);
  for (const app of Object.keys(apps)) await becomesReady(context, app);
  for (const app of Object.values(appOf)) {
    context.check("table", await sqlOf(context, app)("CREATE TABLE writes (id serial)"), "");
  }
}

export const withoutReserve: Drill<RealNodeStage> = {
  name: "full disk without a reserve",
  description: "a cluster of 0.3.0 starts again with all rows, while its bucket is still away",
  run: async (context) => {
    await context.step("deployment", () => deployFormer(context));
    await useBucket(context, unreachable);
    await leaveFree(context, "postgres", 120);
    const rows = await fill(context, "postgres");
    context.check("the doctor", await findingsOf(context, "disk of postgres"), [
      "problem: full; an instance has stopped",
    ]);
    await runbook(context, "discard", "postgres");
    await hasRows(context, "postgres", rows);
    await useBucket(context, appBackups);
    removeOtherData(context, "postgres");
  },
};

async function update(context: Context): Promise<void> {
  await context.stage.apply((await oneNodeProgram()).objectsOf("features", "apps"));
  for (const cluster of clusters) {
    await context.eventually(
      `${cluster} has a reserve`,
      true,
      () => reserveMiB(context, cluster) > 128,
      600,
    );
    await becomesHealthy(context, cluster, 1);
    await context.eventually("WAL waits", false, () => walWaits(context, cluster), 600);
  }
  await backUp(context);
}

async function fillAndStart(context: Context, cluster: ClusterName) {
  const whole = reserveMiB(context, cluster);
  await leaveFree(context, cluster, 232);
  const rows = await fill(context, cluster);
  context.check("crashes keep the reserve", reserveMiB(context, cluster), whole);
  const output = await runbook(context, "restart", cluster);
  const left = reserveMiB(context, cluster);
  context.check("the pod prints what is left", output.split("\n").at(-1), `reserve: ${left} MiB`);
  context.check("about half is left", Math.round(whole / left), 2);
  await hasRows(context, cluster, rows);
  context.check("WAL waits", await walWaits(context, cluster), true);
  return { cluster, whole, rows };
}

async function finish(context: Context, cluster: ClusterName, wholeMiB: number): Promise<void> {
  await context.eventually("WAL waits", false, () => walWaits(context, cluster), 600);
  await runbook(context, "finish", cluster);
  await runbook(context, "restart", cluster);
  context.measure(`MiB free for ${cluster}`, String(freeMiB(context, cluster)));
  context.check(`${cluster} has its reserve again`, reserveMiB(context, cluster), wholeMiB);
  await becomesHealthy(context, cluster, 1);
}

export const withReserve: Drill<RealNodeStage> = {
  name: "full disk",
  description:
    "an update adds the reserve, with which the shared cluster and an own instance lose no row and no WAL",
  run: async (context) => {
    await context.step("update", () => update(context));
    await useBucket(context, unreachable);
    const started = await Promise.all([
      fillAndStart(context, "postgres"),
      fillAndStart(context, "photos-db"),
    ]);
    await useBucket(context, appBackups);
    await Promise.all(started.map(({ cluster, whole }) => finish(context, cluster, whole)));
    await context.step("the backups have no gap", async () => {
      const { code } = await hybrid(context, "yes", "restore", "latest", appOf.postgres);
      context.check("exit code", code, 0);
      await hasRows(context, "postgres", started[0].rows);
    });
  },
};
