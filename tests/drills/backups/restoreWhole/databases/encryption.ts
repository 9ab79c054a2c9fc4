import { randomUUID } from "node:crypto";
import { root } from "../../../../../base/root";
import { testedFile } from "../../../../../migrations/backups/clearArchive";
import { deployFirst, initStack } from "../../../grounds/cluster/estate";
import { app, up } from "../../../grounds/cluster/home";
import { withRelease } from "../../../grounds/cluster/release";
import { seconds } from "../../../grounds/daemons/command";
import { objectsWith } from "../../../grounds/daemons/volumes/leaks";
import { idleCron } from "../../../grounds/idleCron";
import { checkEnd, requireEnd } from "../../../harness/hybrid";
import { stack } from "../../../harness/owner";
import { releaseCommits } from "../../../harness/releaseSources";
import type { Family } from "./family";
import type { Scenario } from "./ground";
import { clock } from "./instance";
import { expire } from "./scenarios";

/* The archive of 0.8.0 is not encrypted. */

/** Rows with random texts in the database of `tasks`. */
class Diary {
  readonly #texts: string[] = [];

  public constructor(private readonly family: Family) {}

  /** @param commit of the release that deploys; by default, the tree does */
  public static async deploy(family: Family, commit?: string): Promise<Diary> {
    const { context, ground, owner } = family;
    const deploy = async (sources: string): Promise<void> => {
      owner.install(sources);
      const sections = { apps: [app("tasks", { database: "postgres" })] };
      await initStack(ground, owner, { shape: "one-vm", sections, endpoint: ground.endpoint });
      owner.edit((file) => {
        file.setIn(["config", "hybrid:backup", "cron"], idleCron);
      });
      await deployFirst({ ...ground, context }, owner);
      await family.sql("tasks", "CREATE TABLE diary (id serial, text text)");
      requireEnd(context, await family.hybrid("postgres backup"), 0);
    };
    await (commit === undefined ? deploy(root) : withRelease(context.stage, commit, deploy));
    return new Diary(family);
  }

  /** Archives a row. @returns a moment at which it is the last one, and all rows until then */
  public async write(): Promise<{
    readonly text: string;
    readonly time: string;
    readonly rows: string;
  }> {
    const text = randomUUID();
    this.#texts.push(text);
    await this.family.sql("tasks", `INSERT INTO diary (text) VALUES ('${text}')`);
    await this.family.addRows([]);
    await seconds(1);
    const time = new Date().toISOString();
    await seconds(1);
    return { text, time, rows: this.#texts.join("\n") };
  }

  public async checkRows({ rows }: { readonly rows: string }): Promise<void> {
    const found = await this.family.sql("tasks", "SELECT text FROM diary ORDER BY id");
    this.family.context.check("the rows", found, rows);
  }

  /** In all folders of the bucket. */
  public async checkLeak({ text }: { readonly text: string }, isExpected: boolean): Promise<void> {
    const keys = objectsWith(text, await this.family.ground.bucket.objects());
    this.family.context.check(
      `the bucket shows the row (${keys.join()})`,
      keys.length > 0,
      isExpected,
    );
  }

  public async restoreAt(row: { readonly time: string; readonly rows: string }): Promise<void> {
    const end = await this.family.hybrid(`postgres restore ${row.time} tasks`, { input: "yes\n" });
    requireEnd(this.family.context, end, 0);
    await this.checkRows(row);
  }

  public async restoreFromSheet(
    row: { readonly rows: string },
    ...options: string[]
  ): Promise<void> {
    const line = [await this.family.burn(), "--yes", ...options].join(" ");
    requireEnd(this.family.context, await this.family.hybrid(line), 0, "main: restored");
    await this.checkRows(row);
  }
}

const clearFiles = async (family: Family): Promise<readonly string[]> =>
  (await family.archived()).filter((key) => /\.(gz|info)$/.test(key));

async function acrossUpdate(family: Family): Promise<void> {
  const { context } = family;
  const diary = await Diary.deploy(family, releaseCommits["0.8.0"]);
  const [first, second] = [await diary.write(), await diary.write()];
  await diary.checkLeak(second, true);
  await context.step("the update", async () => {
    family.owner.install(root);
    const end = await family.hybrid(up(true).join(" "));
    requireEnd(context, end, 0, "taking base backups of PostgreSQL");
  });
  const [clear, third, last] = [await clearFiles(family), await diary.write(), await diary.write()];
  await context.step("the sheet of 0.8.0 restores the rows of both forms", async () => {
    requireEnd(context, await family.hybrid("backup tasks state"), 0);
    await diary.checkLeak(last, false);
    await diary.restoreFromSheet(last);
  });
  await context.step("moments after and before the update", async () => {
    for (const row of [third, first]) await diary.restoreAt(row);
  });
  await context.step("the unencrypted files expire after a test and the retention", async () => {
    const { bucket, operator } = family.ground;
    const doctor = await family.hybrid("doctor --only postgres");
    checkEnd(context, doctor, 1, "until an encrypted backup has passed a test");
    for (const line of ["postgres backup", "backup --test tasks"])
      requireEnd(context, await family.hybrid(line), 0);
    // The command refuses a backup of the future, so the test comes first, and its record is put aside.
    const record = `${stack}/postgres/postgres-pg18/${testedFile}`;
    const content = await bucket.request("GET", record);
    await bucket.request("DELETE", record);
    for (const days of [20, 40]) {
      clock.days = days;
      await Promise.all(operator.instances.map((one) => one.restart()));
      context.check(`expired after ${days} days without a test`, await expire(family, clear), []);
    }
    await bucket.request("PUT", record, content);
    context.check("expired with the test", await expire(family, clear), clear);
    await diary.checkLeak(first, false);
  });
}

async function ofRelease(family: Family): Promise<void> {
  const { context } = family;
  const diary = await Diary.deploy(family, releaseCommits["0.8.0"]);
  const [first, second] = [await diary.write(), await diary.write()];
  await context.step("a moment, before the cluster is updated", async () => {
    family.owner.install(root);
    await diary.restoreAt(second);
    await family.addRows([]);
  });
  await context.step("from the sheet", () => diary.restoreFromSheet(second));
  await diary.checkLeak(await diary.write(), false);
  await context.step("a moment of the former cluster", () => diary.restoreAt(first));
}

async function ofNewCluster(family: Family): Promise<void> {
  const { context } = family;
  const diary = await Diary.deploy(family);
  requireEnd(context, await family.hybrid("backup tasks state"), 0);
  const [first, second] = [await diary.write(), await diary.write()];
  requireEnd(context, await family.hybrid("postgres backup"), 0);
  await context.step("from the sheet, to a moment", () =>
    diary.restoreFromSheet(first, `--at=${first.time}`),
  );
  await context.step("its later row", () => diary.restoreAt(second));
  await diary.checkLeak(first, false);
  context.check("unencrypted files", await clearFiles(family), []);
}

/** By option. Each needs a lab of its own. */
export const encryptionScenarios: Readonly<Record<string, Scenario>> = {
  "--new": ["new archive", "no object has a row, and the sheet restores it", ofNewCluster],
  "--release": ["archive of 0.8.0", "today's command restores it", ofRelease],
  "--update": ["update", "the archive continues encrypted, and its old files expire", acrossUpdate],
};
