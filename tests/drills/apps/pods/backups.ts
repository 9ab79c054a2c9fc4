import { rmSync } from "node:fs";
import { appBackups, flipBit } from "../../grounds/daemons/volumes/bucket";
import { idleCron } from "../../grounds/idleCron";
import { hybrid } from "../../harness/hybrid";
import { runMaintenance, serverImages, serverIsReady, startDrillBucket } from "./backupServer";
import {
  becomesReady,
  type Context,
  type PodDrill,
  shellOf,
  statesOf,
} from "../../grounds/realNode/pods/podDrill";
import { appImage, deploy, remove, type SampleApp } from "./sampleApp";

/** The runtime creates a mount point within a volume as root, which the user of a restore is not. */
const wiki: SampleApp = {
  name: "wiki",
  user: 1_000,
  volumes: { "/data": 1, "/data/cache": 1 },
  skipBackup: ["/data/cache"],
  files: { "/data/conf/app.ini": "settings" },
};
const legacy: SampleApp = {
  name: "legacy",
  user: 0,
  podSecurity: "baseline",
  volumes: { "/data": 1 },
};

async function deployWithBackups(context: Context, app: SampleApp): Promise<void> {
  await deploy(context, [app], { appBackups: { ...appBackups, cron: idleCron } });
  await serverIsReady(context.stage);
}

/** Runs a command of `hybrid app`, and checks that it succeeds. */
async function command(context: Context, ...args: readonly string[]): Promise<void> {
  const variables = { KUBECONFIG: context.stage.kubeconfigFile };
  const { code, output } = await hybrid(args, { variables });
  context.check(`hybrid ${args.join(" ")}`, code === 0 ? 0 : output, 0);
}

async function losesAndRestores(context: Context, app: SampleApp, owner: number): Promise<void> {
  const { name } = app;
  await deployWithBackups(context, app);
  await becomesReady(context, name);
  const shell = shellOf(context, name, `deployment/${name}`);
  const files = () => shell("cd /data/pages && stat -c '%n %u %a %Y' . * && cat *");
  const write = "mkdir -m 700 /data/pages && cd /data/pages && echo one >a && echo two >'b c'";
  context.check("writes", await shell(`${write} && chmod 600 a && chown -R ${owner} .`), "");
  const before = await files();
  await command(context, "app", "backup", name);
  await shell("cd /data/pages && rm a && echo changed >'b c' && echo new >d");
  await deployWithBackups(context, { ...app, files: { ...app.files, "/data/later/file": "new" } });
  await context.eventually("a mount point after the backup", "new", () =>
    shell("cat /data/later/file"),
  );
  await command(context, "app", "restore", name, "--replace");
  await becomesReady(context, name);
  context.check(`files of ${name} with owners, modes and times`, await files(), before);
}

/** Its nightly Job must start without a pod of the application, and a restore must not start that. */
async function restoresStopped(context: Context, app: SampleApp): Promise<void> {
  const { name } = app;
  const shell = shellOf(context, name, `deployment/${name}`);
  await shell("echo last >/data/last");
  await deployWithBackups(context, { ...app, stopped: true });
  await context.eventually("pods of the stopped application", [], () => statesOf(context, name));
  await command(context, "app", "backup", name);
  rmSync(`${await context.stage.claimDirectory(name, "data")}/last`);
  await command(context, "app", "restore", name, "--replace");
  const state = "-o=jsonpath={.items[*].spec['replicas','suspend']}";
  const objects = [`deployment/${name}`, "cronjob/backup"];
  const seen = await context.stage.kubectl("get", "-n", name, ...objects, state);
  context.check("its replicas, and whether its backups are suspended", seen, "0 false");
  await deployWithBackups(context, app);
  await context.eventually("the file after its start", "last", () => shell("cat /data/last"));
}

export const backups: PodDrill = {
  name: "backups",
  description:
    "the rendered Jobs back up the volumes of a running or stopped application, and restore them",
  images: [appImage, ...serverImages],
  run: async (context) => {
    await startDrillBucket(context.stage);
    await losesAndRestores(context, wiki, 1_000);
    await losesAndRestores(context, legacy, 33);
    await restoresStopped(context, legacy);
    await flipBit("wiki", "snapshots");
    context.check("the maintenance after damage", await runMaintenance(context.stage), [
      "damaged wiki",
    ]);
    await remove(context, "wiki", "legacy");
  },
};
