import { readFileSync, writeFileSync } from "node:fs";
import { marksDirectory } from "../../../../platform/readyMade/foreignFiles";
import { shareDirectory } from "../../../../config/model/storage/machineShares";
import { repositoryPath } from "../../../../platform/backups/model/server";
import { sharesNamespace } from "../../../../config/sections/sharedStorage";
import { savedClaimName } from "../../../../config/model/storage/sharedVolume";
import { download, recordedBy, upload } from "../../grounds/daemons/volumes/recordedBucket";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import type { Drill } from "../../harness/drill";
import { endpoint } from "../backup/s3Server";
import { hybrid, nodeName as node } from "../backup/stack";
import { filesOf, newDisk, oldDisk, onNode } from "./stage";

/** The two kinds of backups: a whole disk, and the directory of an application. */
const savedWith = (filesystem: string) =>
  [
    {
      app: sharesNamespace,
      claim: savedClaimName({ name: "films", node, filesystem }),
      top: filesOf(filesystem),
    },
    {
      app: "jellyfin",
      claim: savedClaimName({ node, directory: "media/own" }),
      top: `${shareDirectory({ node })}/media/own`,
    },
  ].map((one) => ({ ...one, folder: repositoryPath({ prefix: "machine/volumes" }, one.app) }));

const listing = (context: Context, top: string): Promise<string> =>
  onNode(
    context,
    `cd ${top}; busybox find . -mindepth 1 -name ${marksDirectory} -prune -o -exec busybox stat -c '%N %u:%g %a %Y' {} ';' -type f -exec sha256sum {} ';' | LC_ALL=C sort`,
  );

const writeSamples = `mkdir -p 'my films/empty'
head -c 20000 /dev/urandom >'my films/film'
ln -s 'my films/film' latest
chown -R 1000:2000 'my films'
chmod 2770 'my films'`;

export const recordTo = (directory: string): Drill<RealNodeStage> => ({
  name: "record",
  description: `the backups of a disk and of a directory are written to ${directory}`,
  run: async (context) => {
    for (const { app, top, folder } of savedWith(oldDisk)) {
      await onNode(context, `mkdir -p ${top}; cd ${top}; ${writeSamples}`);
      await hybrid(context, `backup ${app}`);
      await download(folder, `${directory}/bucket`, endpoint);
      writeFileSync(`${directory}/${app}.txt`, await listing(context, top));
    }
  },
});

export const recorded: Drill<RealNodeStage> = {
  name: "recorded backup",
  description: "the backups of 0.6.0 restore another disk, and an empty directory",
  run: async (context) => {
    const recording = recordedBy("0.6.0");
    for (const { app, claim, top, folder } of savedWith(newDisk)) {
      await upload(`${recording}/bucket/${folder}`, folder, endpoint);
      // If an earlier scenario has deleted the directory, the kubelet creates it with the mode of the share.
      await onNode(context, `rm -rf ${top}/*`);
      await hybrid(context, `app restore ${app} --volume ${claim}`);
      const saved = readFileSync(`${recording}/${app}.txt`, "utf8");
      context.check(
        "names, owners, modes, times, links and contents",
        await listing(context, top),
        // In the restricted namespace of an application, the restore does not run as root.
        app === sharesNamespace ? saved : saved.replace(" 0:0 ", " 1000:2000 "),
      );
    }
  },
};
