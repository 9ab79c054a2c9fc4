import type { ChildProcess } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { chmodSync, readFileSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { backupScript } from "../../../../platform/backups/components/snapshotScripts";
import { serverPod } from "../../../../platform/backups/components/pods";
import { serverPort } from "../../../../platform/backups/model/server";
import { backupNamespace } from "../../../../config/model/backups/volumeServers";
import { type JsonObject, numberAt, objectAt, objectsAt, textAt } from "../../../../base/json";
import { settings } from "../../../support/settings";
import { waitFor } from "../../grounds/daemons/command";
import { podDirectory, startContainer } from "../../grounds/daemons/container";
import type { Drill } from "../../harness/drill";
import {
  addSnapshot,
  appBackups,
  deleteObject,
  folderOf,
  restic,
  storedObjects,
} from "../../grounds/daemons/volumes/bucket";
import type { Fault } from "../../grounds/daemons/volumes/faultyProxy";
import { programsOf, project } from "../../grounds/daemons/volumes/kubelet";
import { commands, type Context, pages, write } from "./owner";
import type { VolumeStage } from "./stage";

let runs = 0;

/** Starts the last container of a pod beside the cluster, with more variables, and another script if one is given. */
export function start(
  { stage }: Context,
  namespace: string,
  pod: JsonObject,
  script: string | undefined,
  variables: Readonly<Record<string, string>>,
  volumes: Readonly<Record<string, string>> = {},
): { child: ChildProcess; logFile: string } {
  const objects = stage.objects.filter((one) => textAt(one, "metadata", "namespace") === namespace);
  const [own = {}] = objectsAt(pod, "containers");
  const more = Object.entries(variables).map(([name, value]) => ({ name, value }));
  const env = [...objectsAt(own, "env"), ...more];
  const command =
    script === undefined
      ? [own["command"] ?? [], own["args"] ?? []].flat()
      : ["/bin/sh", "-c", script];
  const container = { ...own, env, command };
  const logFile = `${podDirectory}/long-${++runs}.log`;
  const programs = programsOf(textAt(own, "image"));
  const plan = { namespace, objects, pod, container, programs, volumes, logFile };
  return { child: startContainer(plan), logFile };
}

export function podOfCronJob({ stage }: Context, app: string, name: string): JsonObject {
  const cronJob = stage.objects.find(
    ({ kind, metadata }) =>
      kind === "CronJob" &&
      textAt(metadata, "namespace") === app &&
      textAt(metadata, "name") === name,
  );
  return objectAt(cronJob, "spec", "jobTemplate", "spec", "template", "spec");
}

async function backUp(context: Context, app: string, variables: Readonly<Record<string, string>>) {
  const pod = podOfCronJob(context, app, "backup");
  const { child, logFile } = start(context, app, pod, backupScript(), variables);
  const [code] = (await once(child, "exit")) as [number];
  return { code, log: readFileSync(logFile, "utf8") };
}

const locksOf = (app: string) => storedObjects(app, `${folderOf(app)}/locks`);

/** Never answers an upload of the wiki's data, and adds it to `held`. */
const holdsUploads =
  (held: string[] = []): Fault =>
  (line) =>
    line.startsWith(`PUT /drill/${folderOf("wiki")}/data/`) && held.push(line)
      ? "silence"
      : undefined;

export const stall: Drill<VolumeStage> = {
  name: "stall",
  description: "a backup to a silent bucket fails after its time, and leaves no lock",
  run: async (context) => {
    await write(pages("wiki"), "film", randomBytes(2 ** 20));
    const lines: string[] = [];
    const isHeld = (): boolean => lines.length > 0;
    // On a busy machine, a short time ends restic before its upload.
    for (let seconds = 2; !isHeld() && seconds < 200; seconds *= 4) {
      const before = (await locksOf("wiki")).length;
      const { code, log } = await context.stage.proxy.during(holdsUploads(lines), () =>
        backUp(context, "wiki", { STALL_SECONDS: String(seconds) }),
      );
      if (!isHeld()) continue;
      context.check("exit code", code, 1);
      context.check("last line", log.trim().split("\n").at(-1)?.slice(0, 17), "No data has moved");
      context.check("new locks", (await locksOf("wiki")).length - before, 0);
    }
    context.check("an upload was held", isHeld(), true);
    for (const { key } of await locksOf("wiki")) await deleteObject(key);
    rmSync(`${pages("wiki")}/film`);
  },
};

export const slowLine: Drill<VolumeStage> = {
  name: "slow line",
  description: "two backups share uploadLimit, and go on for longer than they may stand still",
  run: async (context) => {
    const [apps, mebibytes, stallSeconds, port] = [["wiki", "report"], 40, 20, serverPort + 1];
    const stack = settings({ backup: { ...appBackups, uploadLimit: "2 MiB/s" }, appBackups });
    if (stack.appBackups === undefined) throw new Error("the stack has no bucket");
    const pod = serverPod("home", stack.appBackups, stack) as object as JsonObject;
    const script = textAt([objectsAt(pod, "containers")[0]?.["command"]].flat().at(-1));
    const htpasswd = context.stage.objects
      .map((one) => textAt(one, "stringData", "htpasswd"))
      .join("");
    const program = project(`${podDirectory}/logins`, { data: { htpasswd } });
    const tmp = project(`${podDirectory}/limited`, {});
    chmodSync(tmp, 0o777);
    const onPort = script.replace(`:${serverPort}`, `:${port}`);
    const { child } = start(context, backupNamespace, pod, onPort, {}, { program, tmp });
    try {
      await waitFor(
        async () => (await fetch(`http://127.0.0.1:${port}/`)).status === 401,
        () => "the server with the limit does not start",
      );
      for (const app of apps) await write(pages(app), "film", randomBytes(mebibytes * 2 ** 20));
      const started = Date.now();
      const results = await Promise.all(
        apps.map((app) =>
          backUp(context, app, {
            RESTIC_REPOSITORY: `rest:http://127.0.0.1:${port}/${app}/`,
            STALL_SECONDS: String(stallSeconds),
          }),
        ),
      );
      const seconds = (Date.now() - started) / 1_000;
      context.check(
        "failures",
        results.filter(({ code }) => code !== 0),
        [],
      );
      // rclone saves up to 4 MiB while it is idle.
      context.check(`${seconds} s keep the limit`, seconds >= (2 * mebibytes - 4) / 2, true);
    } finally {
      child.kill("SIGKILL");
      for (const app of apps) rmSync(`${pages(app)}/film`, { force: true });
    }
  },
};

export const besideOthers: Drill<VolumeStage> = {
  name: "beside a running backup",
  description: "the schedule and a second command wait, and the maintenance leaves it alone",
  run: async (context) => {
    const { stage } = context;
    const [wiki, app] = [commands(context, "wiki"), stage.application("wiki")];
    const jobs = async () =>
      (await app.cluster.list(app.path("batch", "jobs"))).filter(
        (job) => numberAt(job, "status", "active") > 0,
      );
    const schedule = async (cron: string) =>
      app.cluster.patch(app.path("batch", "cronjobs/backup"), { spec: { schedule: cron } });
    const cron = textAt(await app.cronJob("backup"), "spec", "schedule");
    await wiki.backUp();
    for (const days of [33, 32]) await addSnapshot("wiki", days);
    await write(pages("wiki"), "film", randomBytes(2 ** 20));
    const commandsRun = await stage.proxy.during(holdsUploads(), async () => {
      const first = wiki.backUp();
      await waitFor(
        async () => (await locksOf("wiki")).length > 0,
        () => "the backup takes no lock",
      );
      const second = wiki.backUp();
      await schedule("* * * * *");
      // restic takes a lock of its own host for stale if it does not see the process.
      const variables = { LOCK_WAIT: "1s", HOSTNAME_OF_POD: "maintenance" };
      context.check("findings of the maintenance", await stage.maintain("wiki", variables), []);
      await sleep(65_000);
      context.check("Jobs that run", (await jobs()).length, 1);
      context.check("locks", (await locksOf("wiki")).length, 1);
      await schedule(cron);
      return [first, second];
    });
    const [, second = ""] = await Promise.all(commandsRun);
    context.check("the second command", second.includes("waiting for the running Job"), true);
    const hasExpired = async () => !(await restic("wiki", "snapshots")).includes("age-33");
    context.check("expired beside the backup", await hasExpired(), false);
    await stage.maintain("wiki");
    context.check("expired afterwards", await hasExpired(), true);
    rmSync(`${pages("wiki")}/film`);
  },
};
