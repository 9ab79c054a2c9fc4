import { randomBytes } from "node:crypto";
import { readFileSync, rmSync } from "node:fs";
import { containerCommands } from "../../grounds/daemons/container";
import type { Needs } from "../../grounds/daemons/prerequisites";
import { options } from "../../grounds/daemons/run";
import type { Drill } from "../../harness/drill";
import { restic, storedObjects } from "../../grounds/daemons/volumes/bucket";
import { consistency } from "./consistency";
import { damage } from "./damage";
import { isolation } from "./isolation";
import { resticProgram } from "../../grounds/daemons/volumes/kubelet";
import { besideOthers, slowLine, stall } from "./longBackups";
import { lostFiles } from "./lostFiles";
import { afterLoss, interruptedKeep, onePass, mountPoint } from "./onePass";
import { commands, type Context, filesOf, pages, write } from "./owner";
import { recorded } from "./recorded";
import { kindsOfDamage, stepsOfRepair } from "./repairs";
import { loneKey, secondKey } from "./secondKey";
import { sqliteAlone, sqliteOfApp, sqliteOfClaim } from "./sqlite";
import type { Typing, VolumeStage } from "./stage";
import { successors } from "./successors";
import { noAnswer, sweeps, unreadableTime } from "./sweep";

export const volumeNeeds: Needs = {
  commands: {
    ...containerCommands,
    script: "bsdutils",
    rclone: "rclone",
    jq: "jq",
    python3: "python3",
  },
  programs: [
    resticProgram,
    "gofakes3",
    "talos-config",
    "etcd",
    "kube-apiserver",
    "kube-controller-manager",
    "kube-scheduler",
  ],
};

const answer = (keys: string): Typing => ({ after: "Enter to cancel", keys });
const ctrlC = "\u0003";

/** Writes new files into the wiki, and backs it up. */
async function backedUpWiki(context: Context) {
  const wiki = commands(context, "wiki");
  const photo = randomBytes((options.soak ? 64 : 1) * 2 ** 20);
  await write(pages("wiki"), "photo", photo);
  for (const claim of ["data", "config"]) await write(pages("wiki", claim), "text", "old");
  await wiki.backUp();
  return { ...wiki, photo, files: await filesOf("wiki") };
}

const restores: Drill<VolumeStage> = {
  name: "restore",
  description: "lost files come back; newer ones are replaced only after the question",
  run: async (context) => {
    const { restore, list, runsWith, photo, files } = await backedUpWiki(context);
    const stored = Buffer.concat((await storedObjects("wiki")).map(({ content }) => content));
    context.check("the bucket has the data", stored.length > photo.length, true);
    context.check("in clear", stored.includes(photo.subarray(64, 96)), false);
    context.check(
      "with the cache",
      (await restic("wiki", "ls", "latest")).includes("cache"),
      false,
    );
    await write(pages("wiki"), "text", "new");
    await write(pages("wiki"), "draft", "new");
    const newer = await filesOf("wiki");
    for (const lost of [`${pages("wiki")}/photo`, pages("wiki", "config")])
      rmSync(lost, { recursive: true });
    await restore(0);
    await runsWith("without a terminal, only lost files come back", newer);
    const question = await restore(1, [], answer("\n"));
    const named = question.match(/(changed|new) +\/my pages\/\w+/g)?.toSorted();
    context.check("files in the question", named, [
      "changed  /my pages/text",
      "new      /my pages/draft",
    ]);
    await runsWith("Enter changes nothing", newer);
    await restore(0, [], answer("replace\n"));
    await runsWith("'replace' returns to the backup", files);
    const saved = (await list()).match(/\w{8}(?= .*before a restore)/g)?.at(-1) ?? "none";
    const replaced = await restic("wiki", "dump", saved, "/volumes/data/my pages/draft");
    context.check("replaced files are saved", replaced, "new");
  },
};

const interruptions: Drill<VolumeStage> = {
  name: "interruptions",
  description: "Ctrl-C never starts the application on a partial restore",
  run: async (context) => {
    const { restore, runsWith } = await backedUpWiki(context);
    for (const claim of ["data", "config"]) await write(pages("wiki", claim), "text", "new");
    const newer = await filesOf("wiki");
    await restore(1, ["--at", "2001-01-01"]);
    await restore(130, [], answer(ctrlC));
    await restore(0, [], answer("keep\n"));
    await runsWith("a wrong day, Ctrl-C and 'keep' change nothing", newer);
    const oneVolume = ["--replace", "--volume", "/data"];
    await restore(130, oneVolume, { after: "restoring the volumes", keys: ctrlC });
    const others = (await context.stage.active("wiki")).filter(
      (one) => !one.startsWith("restore-"),
    );
    context.check("what runs beside the Job after Ctrl-C in a write", others, []);
    await restore(0, oneVolume);
    context.check("after the next run", await context.stage.active("wiki"), ["backup", "wiki"]);
    const texts = ["data", "config"].map((claim) =>
      readFileSync(`${pages("wiki", claim)}/text`, "utf8"),
    );
    context.check("only the named volume is restored", texts, ["old", "new"]);
  },
};

export const drills = [
  recorded,
  restores,
  isolation,
  damage,
  consistency,
  onePass,
  stall,
  sqliteAlone,
  ...(options.soak ? [interruptions] : []),
];

/** Those of `--long`, which the drill `volumes-long` runs. */
export const longDrills = [
  sqliteOfApp,
  sqliteOfClaim,
  successors,
  slowLine,
  besideOthers,
  secondKey,
  loneKey,
  noAnswer,
  unreadableTime,
  stepsOfRepair,
  kindsOfDamage,
  ...sweeps,
  afterLoss,
  lostFiles,
  interruptedKeep,
  mountPoint,
];
