import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { run } from "../daemons/command";
import { claimDirectory, containerCommands, giveTo } from "../daemons/container";
import type { Needs } from "../daemons/prerequisites";
import { options } from "../daemons/run";
import type { Drill, DrillContext } from "../drills/drill";
import { flipBit, restic, storedObjects } from "./bucket";
import { resticProgram } from "./kubelet";
import { recorded } from "./recorded";
import type { Typing, VolumeStage } from "./stage";

export const volumeNeeds: Needs = {
  commands: { ...containerCommands, script: "bsdutils" },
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

type Context = DrillContext<VolumeStage>;

const pages = (app: string, claim = "data"): string => `${claimDirectory(app, claim)}/my pages`;
const answer = (keys: string): Typing => ({ after: "Enter to cancel", keys });
const ctrlC = "\u0003";

async function write(directory: string, name: string, content: string | Buffer): Promise<void> {
  mkdirSync(directory, { recursive: true });
  writeFileSync(`${directory}/${name}`, content, { mode: 0o600 });
  await giveTo(1000, directory);
}

/** Name, owner, mode, time and checksum of all files in the volumes. */
async function filesOf(app: string): Promise<readonly string[]> {
  const print = ["-printf", "%P %U %m %T@\n", "-exec", "cksum", "{}", "+"];
  return (await run("find", [claimDirectory(app, ""), "-type", "f", ...print]))
    .split("\n")
    .toSorted();
}

/** The owner's commands for an application. Each checks its exit code, and returns its output. */
function commands(context: Context, app: string) {
  const expect = async (expected: number, ...command: Parameters<VolumeStage["run"]>) => {
    const { code, output } = await context.stage.run(...command);
    const what = `exit code of ${command[0]} ${command[1].join(" ").trim()}`;
    context.check(what, code === expected ? code : `${code}\n${output}`, expected);
    return output;
  };
  return {
    backUp: (code = 0, repairs = "") =>
      expect(code, "cli/appBackups/main.ts", ["backup", app, repairs]),
    list: () => expect(0, "cli/appBackups/main.ts", ["list", app]),
    restore: (code: number, args: readonly string[] = [], typing?: Typing) =>
      expect(code, "cli/appBackups/restore.ts", [app, ...args], typing),
    /** Checks the files, and that the application and its backups run. */
    runsWith: async (what: string, files: readonly string[]): Promise<void> => {
      context.check(what, await filesOf(app), files);
      context.check("what runs", await context.stage.active(app), ["backup", app]);
    },
  };
}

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
    await restore(0, ["latest", "0"]);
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
    const [saved = "none"] = /\w{8}(?= .*before a restore)/.exec(await list()) ?? [];
    const replaced = await restic("wiki", "dump", saved, "/volumes/data/my pages/draft");
    context.check("replaced files are saved", replaced, "new");
  },
};

const damage: Drill<VolumeStage> = {
  name: "damage and retention",
  description: "a flipped bit fails backups and restores until the repair; then old snapshots go",
  run: async (context) => {
    const { stage } = context;
    const { backUp, restore, runsWith } = commands(context, "report");
    await write(pages("report"), "table", randomBytes(2 ** 20));
    const files = await filesOf("report");
    await backUp();
    await context.eventually("doctor", "ok", () => stage.doctor("report"));
    context.check("doctor after three days", await stage.doctor("report", 3), "problem");
    for (const days of [31, 29]) {
      const time = new Date(Date.now() - days * 86_400_000).toISOString().slice(0, 19);
      const old = [`--time=${time.replace("T", " ")}`, `--tag=age-${days}`];
      await restic("report", "backup", "--host=app", ...old, "/etc/hosts");
    }
    const oldSnapshots = async () => (await restic("report", "snapshots")).match(/age-\d+/g);
    const part = await flipBit("report");
    // The first run has read part 1. The short drill skips the nights before the damaged part.
    if (options.soak) for (let night = 0; night < (part + 5) % 7; night += 1) await backUp();
    else await restic("report", "tag", `--set=checked-${part - 1}`, "latest");
    const before = await oldSnapshots();
    context.check(
      "the backup reports it",
      (await backUp(1)).includes("repository contains errors"),
      true,
    );
    await context.step("the next night", () => backUp(1));
    await context.eventually("doctor", "problem", () => stage.doctor("report"));
    context.check("old snapshots stay", await oldSnapshots(), before);
    const refusal = await restore(1, ["latest", "1"]);
    context.check("the restore reports it", refusal.includes("verifying the backup failed"), true);
    await runsWith("it changes nothing", files);
    await backUp(0, "1");
    await context.eventually("doctor after the repair", "ok", () => stage.doctor("report"));
    context.check("snapshots within 30 days", await oldSnapshots(), ["age-29"]);
    rmSync(pages("report"), { recursive: true });
    await restore(0);
    await runsWith("an empty volume is restored", files);
  },
};

const interruptions: Drill<VolumeStage> = {
  name: "interruptions",
  description: "Ctrl-C leaves no Job, and never starts the application on a partial restore",
  run: async (context) => {
    const { restore, runsWith } = await backedUpWiki(context);
    for (const claim of ["data", "config"]) await write(pages("wiki", claim), "text", "new");
    const newer = await filesOf("wiki");
    await restore(1, ["2001-01-01"]);
    await restore(130, [], answer(ctrlC));
    await restore(0, [], answer("keep\n"));
    await runsWith("a wrong day, Ctrl-C and 'keep' change nothing", newer);
    const oneVolume = ["latest", "1", "/data"];
    await restore(130, oneVolume, { after: "restoring the volumes", keys: ctrlC });
    context.check("what runs after Ctrl-C in a write", await context.stage.active("wiki"), []);
    await restore(0, oneVolume);
    context.check("after the next run", await context.stage.active("wiki"), ["backup", "wiki"]);
    const texts = ["data", "config"].map((claim) =>
      readFileSync(`${pages("wiki", claim)}/text`, "utf8"),
    );
    context.check("only the named volume is restored", texts, ["old", "new"]);
  },
};

export const drills = [restores, damage, ...(options.soak ? [interruptions] : []), recorded];
