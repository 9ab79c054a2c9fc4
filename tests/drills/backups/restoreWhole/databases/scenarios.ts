import { randomUUID } from "node:crypto";
import { snapshotUser } from "../../../../../components/shared/uploads/snapshotJob";
import { namespace, retentionJob } from "../../../../../platform/features/postgres/databases";
import { until } from "../../../grounds/daemons/command";
import { programOf } from "../../../grounds/daemons/prerequisites";
import { type Answer, type Fault, replayFault } from "../../../grounds/daemons/volumes/faultyProxy";
import { checkEnd, requireEnd, types } from "../../../harness/hybrid";
import { randomNumbers } from "../../../harness/randomNumbers";
import { seed } from "../disturbances";
import { type Family, users } from "./family";
import { clock, clockVariables } from "./instance";

const yes = { input: "yes\n" };
const random = randomNumbers(seed);
const answers: readonly Answer[] = [503, 403, 404, "nothing"];
let faults = 0;

/**
 * The next answer, from one of the segments that follow a base backup.
 *
 * @param isToEnd whether the recovery replays the whole archive. One that returns to the time of the files stops at
 * the next commit, which may be autovacuum's. It is sure to need only the first of these segments.
 */
function faultIn({ context }: Family, cluster: string, isToEnd: boolean): Fault {
  const answer = answers[(seed + faults++) % answers.length] ?? 503;
  const download = isToEnd ? 2 + Math.floor(random() * 3) : 2;
  context.measure(`the bucket of ${cluster}`, `answers ${answer} from the download ${download} on`);
  return replayFault(`${cluster}-pg18`, download, answer);
}

async function rehearsal(family: Family): Promise<void> {
  const { context, ground } = family;
  const before = await family.archived();
  checkEnd(context, await family.hybrid("backup --test"), 0);
  context.check("its recoveries", [...new Set(ground.operator.recovered)].toSorted(), [
    "gallery-db-test",
    "immich-db-test",
    "postgres-test",
  ]);
  context.check("the archives", await family.archived(), before);
  await family.checkRows({ immich: 500, gallery: 500, notes: 500, tasks: 500 });
  // pg_dump reads this table, and pg_restore cannot load it.
  await family.sql(
    "tasks",
    `CREATE EXTENSION unaccent;
    CREATE FUNCTION folded(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT unaccent($1)';
    CREATE TABLE page (title text, key text GENERATED ALWAYS AS (folded(title)) STORED);
    INSERT INTO page VALUES ('Café')`,
  );
  await family.addRows();
  checkEnd(context, await family.hybrid("backup --test tasks"), 1, "cannot be copied");
  await family.sql("tasks", "DROP TABLE page");
  await family.addRows();
  await context.eventually("instances", 3, () => ground.operator.instances.length);
}

async function failingBucket(family: Family): Promise<void> {
  const { context, ground } = family;
  const { proxy, operator } = ground;
  checkEnd(
    context,
    await family.hybrid(await family.burn(), { input: "no\n" }),
    1,
    "not confirmed",
  );
  family.owner.edit((file) => file.deleteIn(["config", "hybrid:apps", 0]));
  const before = await family.archived();
  const failedRun = async (line: string, ...clusters: readonly string[]): Promise<void> => {
    // The shared cluster has a database without files.
    const all = clusters.map((cluster) => faultIn(family, cluster, cluster === "postgres"));
    const fault: Fault = (...request) => all.map((one) => one(...request)).find(Boolean);
    const end = await proxy.during(fault, () => family.hybrid(line));
    checkEnd(context, end, 1, ...clusters.map((cluster) => `${cluster}: the recovery failed`));
  };
  await context.step("the first run, without a removed application", async () => {
    await failedRun(
      "restore --lost home --lost-export --yes",
      "postgres",
      "immich-db",
      "gallery-db",
    );
    context.check(
      "applications that run",
      await family.running(...users, "vaultwarden", "wiki", "removed"),
      ["vaultwarden", "wiki"],
    );
    context.check("the archives", await family.archived(), before);
  });
  await context.step("the second run, in which Immich's recovery is slow and fails", async () => {
    const others = ["gallery", "notes", "tasks"];
    const started = until(
      async () => (await family.running(...others)).length === others.length,
      900,
    );
    operator.delays.set("immich-db", started);
    await failedRun("restore --yes", "immich-db");
    context.check(
      "the others have started before that recovery",
      (await started) !== undefined,
      true,
    );
  });
  const end = await context.step("the third run", () => family.hybrid("restore --yes"));
  requireEnd(context, end, 0, "main: restored");
  await family.checkRows({ immich: 200, gallery: 200, notes: 200, tasks: 700 });
  await family.checkOtherData(true);
  context.check("recoveries", operator.recovered.toSorted(), [
    "gallery-db",
    "immich-db",
    "postgres",
    "postgres-past",
  ]);
  await context.step("the printed commands for the later rows", async () => {
    const printed = (pattern: RegExp): string => pattern.exec(end.output)?.[1] ?? "--missing";
    const ofImmich = printed(/hybrid (postgres restore \S+ immich)/);
    const failed = await proxy.during(faultIn(family, "immich-db", true), () =>
      family.hybrid(ofImmich, yes),
    );
    checkEnd(context, failed, 1, "the recovery failed");
    await family.checkRows({ immich: 200 });
    for (const line of [ofImmich, printed(/hybrid (app restore notes .*)/)])
      checkEnd(context, await family.hybrid(line, yes), 0);
    await family.checkRows({ immich: 700, notes: 700 });
  });
}

/** Takes base backups, and runs the Job of the retention by the clock of the databases. @returns the deleted ones of some files */
export async function expire(family: Family, files: readonly string[]): Promise<readonly string[]> {
  requireEnd(family.context, await family.hybrid("postgres backup"), 0);
  const [kubectl, job] = [`${programOf("kubectl")} -n ${namespace}`, randomUUID()];
  const variables = Object.entries(clockVariables()).map((one) => one.join("="));
  // libfaketime names its files by the process ID, which each container has again.
  const script = `find /dev/shm -name '*faketime*' -uid ${snapshotUser.runAsUser} -delete
    ${kubectl} create job ${job} --from=cronjob/${retentionJob} --dry-run=client -o json |
    ${kubectl} set env --local -f - -o json ${variables.join(" ")} | ${kubectl} create -f -
    ${kubectl} wait --for=condition=Complete --timeout=300s job/${job}`;
  checkEnd(family.context, await family.owner.shell(script, {}), 0);
  const left = await family.archived();
  return files.filter((one) => !left.includes(one));
}

async function monthLater(family: Family): Promise<void> {
  const { context } = family;
  await family.addRows();
  const [restore, before] = [await family.burn(), await family.archived()];
  clock.days = 31;
  requireEnd(context, await family.hybrid(`${restore} --yes`), 0, "main: restored");
  await family.checkRows({ immich: 200, gallery: 300, notes: 200, tasks: 800 });
  await family.checkOtherData(false);
  context.check("expired files", await expire(family, before), []);
}

async function yearLater(family: Family): Promise<void> {
  const { context, ground } = family;
  for (let batch = 0; batch < 3; batch += 1) await family.addRows();
  const restore = `${await family.burn()} --lost-export`;
  const segments = (await family.archived("postgres-pg18/")).filter((one) =>
    /\w{24}\.gz/.test(one),
  );
  await ground.bucket.request("DELETE", segments.at(-2) ?? "");
  const before = await family.archived();
  clock.days = 400;
  checkEnd(context, await family.hybrid(`${restore} --yes`), 1, "can be restored only up to");
  const at = { "time? [yes/no]": types("yes\n"), "main? [yes/no]": types("yes\n") };
  requireEnd(context, await family.hybrid(restore, { isTerminal: true, at }), 0, "main: restored");
  await family.checkRows({ immich: 200, gallery: 200, notes: 200, tasks: 900 });
  await family.checkOtherData(true);
  context.check("expired files", await expire(family, before), []);
  for (const days of [20, 40]) {
    clock.days = 400 + days;
    await Promise.all(ground.operator.instances.map((one) => one.restart()));
    const expected = before.filter((one) => days > 30 && !one.includes(".history"));
    context.check(`expired files after ${days} days`, await expire(family, before), expected);
  }
  checkEnd(context, await family.hybrid("postgres restore latest tasks", yes), 0);
  await family.checkRows({ tasks: 900 });
}

/** Each needs those before it. */
export const scenarios: readonly (readonly [string, string, (family: Family) => Promise<void>])[] =
  [
    ["deployment", "files, rows and a secret are backed up", (family) => family.deploy()],
    [
      "rehearsal",
      "'hybrid backup --test' changes nothing, and finds a database whose copy fails",
      rehearsal,
    ],
    [
      "failing bucket",
      "no recovery ends early, and each database returns to the time of its files",
      failingBucket,
    ],
    [
      "31 days later",
      "nothing expires, and the database of a surviving share returns to its end",
      monthLater,
    ],
    [
      "400 days later",
      "a gap needs a question, and the old backups expire after the retention",
      yearLater,
    ],
  ];
