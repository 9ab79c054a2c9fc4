import path from "node:path";
import { deployFirst, initStack } from "../../../grounds/cluster/estate";
import { app } from "../../../grounds/cluster/home";
import { plainUp } from "../../../grounds/cluster/release";
import { idleCron } from "../../../grounds/idleCron";
import { requireEnd } from "../../../harness/hybrid";
import { stack } from "../../../harness/owner";
import type { Family } from "./family";
import type { Scenario } from "./ground";

async function deployPlainly(family: Family): Promise<void> {
  const { context, ground, owner } = family;
  const { bucket, endpoint } = ground;
  const PULUMI_CONFIG_PASSPHRASE_FILE = path.join(owner.project, "keys", `${stack}.passphrase`);
  const deploy = async (keys: readonly (string | number)[], value: string, text: string) => {
    owner.edit((file) => {
      file.setIn(["config", ...keys], value);
    });
    const end = await owner.shell(plainUp, { PULUMI_CONFIG_PASSPHRASE_FILE });
    context.measure("its output", `\n${end.output}`);
    requireEnd(context, end, 0, text);
  };
  const filesIn = async (prefix: string, part: string): Promise<readonly string[]> =>
    (await bucket.keys(`${prefix}/postgres/`)).filter((key) => key.includes(part));
  await context.step("an application with a database", async () => {
    const sections = { apps: [app("tasks", { database: "postgres" })] };
    await initStack(ground, owner, { shape: "one-vm", sections, endpoint });
    owner.edit((file) => {
      file.setIn(["config", "hybrid:backup", "cron"], idleCron);
    });
    await deployFirst({ ...ground, context }, owner);
  });
  await context.step("a new version", async () => {
    await family.sql("tasks", "CREATE TABLE rows AS SELECT 1");
    const segment = (
      await family.sql("tasks", "RESET ROLE; SELECT pg_walfile_name(pg_current_wal_lsn())")
    ).trim();
    // The label of a base backup also begins with the name of a segment.
    const archived = async (): Promise<readonly string[]> =>
      (await filesIn(stack, `${segment}.gz`)).map((key) => path.basename(key));
    context.check("the archive has the last row", await archived(), []);
    await deploy(["hybrid:apps", 0, "image"], "ghcr.io/me/tasks:2.0.0", "hybrid app restore tasks");
    context.check("the archive has the last row", await archived(), [`${segment}.gz.bin`]);
  });
  await context.step("a new folder", async () => {
    await deploy(["hybrid:backup", "prefix"], "moved", "taking base backups of PostgreSQL");
    context.check("base backups there", (await filesIn("moved", "backup.info")).length > 0, true);
  });
}

export const plainPulumi: Scenario = [
  "plain",
  "plain 'pulumi up' backs up a database before a new version, and after its folder has changed",
  deployPlainly,
];
