import { readFileSync, writeFileSync } from "node:fs";
import { marksDirectory } from "../../../../platform/readyMade/foreignFiles";
import { machineVolumes } from "../../../../catalog/localPath";
import { readDisks } from "../../../../cli/health/status/disks";
import {
  shareDirectory,
  shareLink,
  shareMountPoint,
} from "../../../../config/model/storage/machineShares";
import type { Pod } from "../../../../base/kubernetes/kinds/builtIn";
import { emptySharesOf } from "../../../../platform/apps/model/shareChecks";
import { backupNamespace } from "../../../../config/model/backups/volumeServers";
import { sharesNamespace } from "../../../../config/sections/sharedStorage";
import { savedClaimName } from "../../../../config/model/storage/sharedVolume";
import { DrillBucket } from "../../grounds/cluster/bucket";
import { run } from "../../grounds/daemons/command";
import { becomesReady, type Context, shellOf } from "../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { contextOfKubeconfig } from "../../harness/commandContext";
import type { Drill } from "../../harness/drill";
import { endpoint } from "../backup/s3Server";
import { directory, hybrid, nodeName, writeProject } from "../backup/stack";
import { recorded } from "./recorded";
import {
  createDisks,
  deploy,
  filesOf,
  newDisk,
  oldDisk,
  onNode,
  plugIn,
  reboot,
  sectionsWith,
  users,
} from "./stage";

const apps = Object.keys(users);
const films = { name: "films", node: nodeName, filesystem: oldDisk };
const beside = shareDirectory({ node: nodeName });

const inApp = (context: Context, app: string, script: string): Promise<string> =>
  shellOf(context, app, `deployment/${app}`)(script);

/** Owner, group, mode and size of everything in a directory of the node. */
const listing = (context: Context, top: string): Promise<string> =>
  onNode(
    context,
    `cd ${top}; busybox find . -mindepth 1 -name ${marksDirectory} -prune -o -print | sort | xargs -r stat -c '%n %u:%g %a %s'`,
  );

const oldFiles = (context: Context): Promise<string> => listing(context, `${filesOf(oldDisk)}/old`);

/** As the owner has left them on the disk. */
let existing = "";

/** The API has the state of before a reboot for a while, so only a write shows that a pod runs. */
async function allWrite(context: Context): Promise<void> {
  for (const app of apps) {
    const script = `for one in /data /media /films; do echo ${app} >$one/${app}; done`;
    await context.eventually(`${app} writes to its volume and both shares`, "", () =>
      inApp(context, app, script).catch(String),
    );
  }
  context.check("the existing files", await oldFiles(context), existing);
}

const isAvailable = async ({ stage }: Context): Promise<boolean> =>
  (await stage.kubectl(
    ...`get daemonset share-films -n ${machineVolumes.namespace}`.split(" "),
    "-o=jsonpath={.status.numberReady}",
  )) === "1";

const hasEvent = async ({ stage }: Context, namespace: string, text: string): Promise<boolean> =>
  (await stage.kubectl("get", "events", "-n", namespace)).includes(text);

/** Waits until the check of a share has refused the newest pod of an application. */
function isHeld(context: Context, app: string): Promise<unknown> {
  const isRefused = async (): Promise<boolean> =>
    (await context.stage.pods(app)).some((pod) => emptySharesOf(pod as Pod).length > 0);
  return context.eventually(`${app} refuses the empty share`, true, isRefused);
}

export const setup: Drill<RealNodeStage> = {
  name: "setup",
  description:
    "the real provisioner, the links of the shares and the backup server run as rendered",
  run: async (context) => {
    await createDisks(context);
    await reboot(context, undefined, oldDisk);
    await onNode(
      context,
      `cd ${filesOf(oldDisk)}; mkdir -p old/private; echo film >old/film; echo diary >old/private/diary
      chown -R 1500:1600 old; chmod 700 old/private; chmod 600 old/private/diary`,
    );
    existing = await oldFiles(context);
    await Promise.all([
      new DrillBucket(new URL(endpoint).host).started(),
      writeProject(sectionsWith(oldDisk)),
    ]);
    context.stage.giveKeys(directory);
    await deploy(context, oldDisk);
    for (const namespace of [backupNamespace, ...apps]) await becomesReady(context, namespace);
  },
};

const twoUsers: Drill<RealNodeStage> = {
  name: "two users",
  description: "both write, and no existing file changes, also after a restart and a reboot",
  run: async (context) => {
    await allWrite(context);
    context.check(
      "one reads the existing files and those of the other",
      await inApp(context, "library", "cat /films/old/film /media/downloader"),
      "film\ndownloader",
    );
    context.check(
      "the kubelet has applied fsGroup to the provisioner's volume",
      await inApp(context, "downloader", "stat -c %g /data"),
      String(users.downloader),
    );
    const written = await listing(context, beside);
    for (const app of apps) await context.stage.kubectl("delete", "pods", "--all", "-n", app);
    await allWrite(context);
    await reboot(context, undefined, oldDisk);
    await allWrite(context);
    context.check("the files beside the volumes", await listing(context, beside), written);
  },
};

const backups: Drill<RealNodeStage> = {
  name: "backups",
  description: "the whole disk and one directory are backed up, and that directory is restored",
  run: async (context) => {
    const claim = savedClaimName({ node: nodeName, directory: "media/own" });
    await inApp(context, "library", "mkdir /media/own; echo own >/media/own/file");
    // The backup fails unless it copies a new database, which must keep its owner.
    await inApp(context, "library", "umask 77; printf 'SQLite format 3\\0' >/media/own/store");
    const own = await listing(context, `${beside}/media/own`);
    await hybrid(context, `backup ${sharesNamespace} jellyfin`);
    await inApp(
      context,
      "library",
      "rm /media/own/file /media/own/store; echo later >/media/library",
    );
    await hybrid(context, `app restore jellyfin --volume ${claim} --replace`);
    context.check("its files", await listing(context, `${beside}/media/own`), own);
    context.check(
      "a file outside it",
      await inApp(context, "library", "cat /media/library"),
      "later",
    );
  },
};

const likeVolume: Drill<RealNodeStage> = {
  name: "like a volume",
  description: "'app restore' names the share, 'status' measures it, and its test needs no room",
  run: async (context) => {
    const prints = async (line: string, text: RegExp, code = 0): Promise<string> => {
      const [found = ""] = text.exec(await hybrid(context, line, code)) ?? [];
      context.check(`it prints ${text.source}`, found !== "", true);
      return found;
    };
    const resize = (disk: string | undefined, size: string): Promise<string> =>
      run("mount", [
        "-o",
        `remount,size=${size}`,
        context.stage.nodes[0].directory + filesOf(disk),
      ]);
    await resize(undefined, "8m");
    await resize(oldDisk, "20m");
    await inApp(context, "library", "head -c 18874368 /dev/urandom >/films/large");
    await hybrid(context, `backup ${sharesNamespace} library`);
    // A kubelet renews its figures of a volume every one to two minutes.
    const { cluster } = contextOfKubeconfig(context.stage.kubeconfigFile);
    const isMeasured = async (): Promise<boolean> =>
      (await readDisks(cluster, await cluster.list("/api/v1/nodes"))).some(
        ({ namespace, sizeBytes }) => namespace !== undefined && sizeBytes <= 8 * 2 ** 20,
      );
    await context.eventually("the kubelet reports the small partition", true, isMeasured, 180);
    await prints(`backup --test ${sharesNamespace}`, /read and verified, without room for a copy/);
    // This node lacks most of the platform.
    await prints("status", /share films: its disk is 90 % full/, 1);
    await inApp(context, "library", "rm /films/large");
    await hybrid(
      context,
      await prints(
        "app restore library --all --replace",
        new RegExp(`app restore shares .*${savedClaimName(films)} --at \\w+`),
      ),
    );
    context.check(
      "the deleted file",
      await onNode(context, `stat -c %s ${filesOf(oldDisk)}/large`),
      "18874368\n",
    );
    await resize(undefined, "50%");
    await allWrite(context);
  },
};

const missingDisk: Drill<RealNodeStage> = {
  name: "missing disk",
  description: "it stops the pods and fails the backup, until it is plugged in",
  run: async (context) => {
    await reboot(context, undefined);
    const refusal = `hostPath type check failed: ${shareLink(films)} is not a directory`;
    for (const app of apps) await context.stage.kubectl("delete", "events", "--all", "-n", app);
    for (const app of apps)
      await context.eventually(`${app} is refused`, true, () => hasEvent(context, app, refusal));
    await context.eventually("the share is available", false, () => isAvailable(context));
    await becomesReady(context, backupNamespace);
    const output = await hybrid(context, `backup ${sharesNamespace}`, 1);
    context.check("the reason", output.includes("its pod does not start"), true);
    const running = await inApp(context, "library", "echo runs").catch(() => "stopped");
    context.check("the application", running, "stopped");
    context.check("files on the system disk", await listing(context, shareMountPoint(films)), "");
    await plugIn(context, oldDisk);
    await allWrite(context);
    await context.eventually("the share is available", true, () => isAvailable(context));
  },
};

const lostDisk: Drill<RealNodeStage> = {
  name: "lost disk",
  description:
    "no container starts again without it, or on a new disk, until that has the files of its backup",
  run: async (context) => {
    const { stage } = context;
    const saved = await listing(context, filesOf(oldDisk));
    await onNode(context, `umount -l ${shareMountPoint(films)}`);
    await context.eventually("the share is available", false, () => isAvailable(context));
    await inApp(context, "library", "kill 1").catch(String);
    await context.eventually("containerd refuses the container", true, () =>
      hasEvent(context, "library", "failed to mkdir"),
    );
    context.check("files on the system disk", await listing(context, shareMountPoint(films)), "");

    const file = `${directory}/Pulumi.drill.yaml`;
    writeFileSync(file, readFileSync(file, "utf8").replace(oldDisk, newDisk));
    await plugIn(context, newDisk);
    // As Pulumi replaces a claim whose volume has another name.
    const claim = savedClaimName(films);
    await stage.kubectl("delete", "pvc", claim, "-n", sharesNamespace);
    await deploy(context, newDisk);
    await stage.kubectl(
      ...`wait pvc/${claim} -n ${sharesNamespace} --for=jsonpath={.status.phase}=Bound`.split(" "),
    );
    for (const app of apps) await isHeld(context, app);
    context.check("files on the empty disk", await listing(context, filesOf(newDisk)), "");
    await hybrid(context, `app restore ${sharesNamespace} --volume ${claim} --replace`);
    for (const app of apps) await hybrid(context, `app restart ${app}`);
    context.check("the files of the new disk", await listing(context, filesOf(newDisk)), saved);
    for (const app of apps) {
      await context.eventually(`${app} reads the new disk`, "film", () =>
        inApp(context, app, "cat /films/old/film").catch(String),
      );
    }
  },
};

const replacedExport: Drill<RealNodeStage> = {
  name: "replaced export",
  description:
    "a share without the key 'backup' is emptied at its path: it starts no application and gets no backup, until the owner agrees or restores it",
  run: async (context) => {
    const { stage } = context;
    const claim = savedClaimName({ node: nodeName });
    const restore = `app restore ${sharesNamespace} --volume ${claim}`;
    await inApp(context, "library", "echo letter >/media/letter; echo later >/media/own/later");
    await hybrid(context, `backup ${sharesNamespace}`);
    await inApp(context, "library", "echo junk >/media/junk");
    await hybrid(context, `${restore} --replace`);
    context.check(
      "--replace deletes a newer file, and keeps what the backup leaves out",
      await inApp(context, "library", "ls /media/junk /media/own/later 2>/dev/null || :"),
      "/media/own/later",
    );

    await onNode(context, `cd ${beside}; rm -r ${marksDirectory} ./*`);
    for (const app of apps) await stage.kubectl("delete", "pods", "--all", "-n", app);
    for (const app of apps) await isHeld(context, app);
    context.check("files on the share", await listing(context, beside), "");
    const status = await hybrid(context, "status", 1);
    context.check("the cause", status.includes("the share sharedStorage lacks its files"), true);
    const refused = await hybrid(context, `backup ${sharesNamespace}`, 1);
    context.check("the fix of the backup", refused.includes(restore), true);

    await hybrid(context, "app restart downloader --empty-share");
    context.check("its files", await inApp(context, "downloader", "ls /media"), "");
    await hybrid(context, "app restart library", 1);
    await hybrid(context, restore);
    await hybrid(context, "app restart library");
    context.check(
      "the restored file",
      await inApp(context, "library", "cat /media/letter"),
      "letter",
    );
  },
};

export const drills: readonly Drill<RealNodeStage>[] = [
  setup,
  twoUsers,
  backups,
  likeVolume,
  missingDisk,
  lostDisk,
  replacedExport,
  recorded,
];
