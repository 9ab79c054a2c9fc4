import { randomUUID } from "node:crypto";
import type { Moment } from "../../../../../cli/backups/loss/store";
import { storesOf } from "../../../../../cli/backups/recovery/stores";
import type { Folder } from "../../../../../cli/stack/bucket/bucket";
import { extended } from "../../../../../cli/stack/context";
import { messageOf } from "../../../../../base/messageOf";
import { deriveKey } from "../../../../../base/secrets/derive";
import { archiveKey } from "../../../../../platform/backups/model/archive";
import { drillSeed } from "../../../grounds/secrets";
import { seconds } from "../../../grounds/daemons/command";
import { storedObjects } from "../../../grounds/daemons/volumes/bucket";
import { replayFault } from "../../../grounds/daemons/volumes/faultyProxy";
import type { Context } from "../../../grounds/realNode/pods/podDrill";
import { sqlOf } from "../../../grounds/realNode/postgres/deployment";
import type { RealNodeStage } from "../../../grounds/realNode/stage";
import type { Drill } from "../../../harness/drill";
import { namespace, retentionJob } from "../../../../../platform/features/postgres/databases";
import { archiveNow } from "../../../../../platform/features/postgres/recovery";
import { Session } from "../../../../../platform/features/postgres/session";
import { bucketProxy } from "../databases";
import { backUp, hybrid } from "../hybrid";
import { withPlainBucket } from "../plainBucket";
import { backupContextOf, deploy } from "./move";
import { oneNodeProgram } from "./stack";

const name = "photos-db";
const folder = `${name}-pg18`;

const objects = () => storedObjects("", `postgres/${folder}`);
const keys = async (): Promise<readonly string[]> =>
  (await objects()).map(({ key }) => key).toSorted();

/** As if that time had passed since each base backup. A failed one has no end time. */
async function age(decrypted: Folder, days: number): Promise<void> {
  const earlier = (day: string): string =>
    new Date(Date.parse(day) - days * 86_400_000).toISOString().slice(0, 10);
  for (const { path } of await decrypted.files(`/${folder}/base/*/backup.info`)) {
    const { stdout } = await decrypted.call("cat", path);
    await decrypted.write(path, Buffer.from(stdout.replaceAll(/(?<=^\w+_time=)\d\S+/gm, earlier)));
  }
}

/** Takes a base backup, and runs the retention. @returns the deleted ones of some files */
async function expire(context: Context, files: readonly string[]): Promise<readonly string[]> {
  const [{ stage }, job] = [context, randomUUID()];
  await backUp(context);
  await stage.kubectl("create", "job", job, "-n", namespace, `--from=cronjob/${retentionJob}`);
  await stage.kubectl(
    "wait",
    "-n",
    namespace,
    "--for=condition=Complete",
    "--timeout=300s",
    `job/${job}`,
  );
  const left = await keys();
  return files.filter((one) => !left.includes(one));
}

async function run(context: Context): Promise<void> {
  if ((await context.stage.pods("wiki")).length === 0)
    await context.step("deployment", () => deploy(context));
  const { settings } = await oneNodeProgram();
  const given = backupContextOf(context, settings);
  const key = deriveKey(drillSeed, ...archiveKey).toString("hex");
  const data = extended(given, {
    identity: undefined,
    archiveKey: key,
    run: withPlainBucket(given.run),
  });
  const bucket = settings.features?.find((one) => one.key === "postgres")?.plan.backups?.[0]
    ?.bucket;
  if (bucket === undefined) throw new Error("PostgreSQL has no bucket");
  const decrypted = data.bucket.decrypted(bucket, () => Promise.resolve(key));
  const sql = sqlOf(context, "photos");
  const hasRows = (count: number) =>
    context.eventually("rows", String(count), () => sql("SELECT count(*) FROM lost"));
  const addRows = async (): Promise<void> => {
    await sql("INSERT INTO lost SELECT generate_series(1, 100)");
    await archiveNow(new Session(data), { name });
  };
  /** The step of `hybrid restore`, which first deletes the cluster. @returns its time, or its error */
  const recover = async (moment?: Moment): Promise<string> => {
    const store = storesOf(settings).find((one) => one.name === name);
    const [backup] = (await store?.list(data, moment)) ?? [];
    if (!store || !backup) throw new Error(`${name}: has no backup`);
    return store.restore(data, backup, console.log).then(() => backup.time, messageOf);
  };
  await sql("CREATE TABLE lost (id int)");
  await backUp(context);
  await addRows();
  const until = new Date().toISOString();
  await seconds(1);
  for (let batch = 0; batch < 2; batch += 1) await addRows();
  await age(decrypted, 400);
  const before = await keys();

  await context.step("the bucket fails during the replay", async () => {
    const result = await bucketProxy().during(replayFault(folder, 3, 503), () => recover());
    context.check(
      "the recovery",
      result.includes("ended before configured recovery target") || result,
      true,
    );
    context.check(
      "new timelines",
      (await keys()).filter((one) => one.includes(".history")),
      [],
    );
  });
  const end = await context.step("the next recovery", () => recover());
  await hasRows(300);
  await context.step("a recovery to the time of the files", async () => {
    context.check("its time", await recover({ until }), until);
    await hasRows(100);
    context.check(
      "the later rows",
      (await hybrid(context, "yes", "restore", end, "photos")).code,
      0,
    );
    await hasRows(300);
  });
  await context.step("the retention", async () => {
    for (const days of [0, 20, 40]) {
      if (days > 0) await age(decrypted, 20);
      context.check(
        `expired files after ${days} days`,
        await expire(context, before),
        days > 30 ? before : [],
      );
    }
  });
}

export const loss: Drill<RealNodeStage> = {
  name: "lost instance",
  description:
    "400 days after a loss, a recovery reaches its end or fails, and nothing expires for 30 days",
  run,
};
