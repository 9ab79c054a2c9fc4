import type { ChildProcess } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { journalName } from "../../../../config/run/restoreRun";
import { stack } from "../../harness/owner";
import { apps, folderOf, type LostHome, type Scenario, withData } from "./home";

/** After this time without an engine, a command waits only for the line. */
const idleSeconds = 60;
const maxDownloadRatio = 1.1;

function checkDownloads({ ground: { context, line }, saved }: LostHome): void {
  const sum = (bytesOf: (name: string) => number): number =>
    withData.reduce((bytes, name) => bytes + bytesOf(name), 0);
  const ratio = sum((name) => line.downloaded(name)) / sum((name) => saved.bytes.get(name) ?? 0);
  context.measure("downloaded bytes for each byte of the repositories", ratio.toFixed(3));
  context.check(
    `fewer than ${maxDownloadRatio}, and more than 0.9`,
    (ratio < maxDownloadRatio && ratio > 0.9) || ratio,
    true,
  );
}

/** Deletes objects of the bucket. @returns the function that puts them back */
async function hide({ ground: { bucket } }: LostHome, keys: readonly string[]) {
  const hidden = new Map<string, Buffer>();
  for (const key of keys) {
    hidden.set(key, await bucket.request("GET", key));
    await bucket.request("DELETE", key);
  }
  return async (): Promise<void> => {
    for (const [key, content] of hidden) await bucket.request("PUT", key, content);
  };
}

export const confirmedBackups: Scenario = {
  name: "confirmed backups",
  description:
    "each application starts with its own files, downloaded once, and stays held if its backup vanishes after the question",
  run: async (home) => {
    const { context, bucket, line, newLaptop } = home.ground;
    const owner = newLaptop();
    const vanishing = [home.saved.newestOfWiki, ...(await bucket.keys(folderOf("mail")))];
    let putBack: (() => Promise<void>) | undefined;
    const answer = async (command: ChildProcess): Promise<void> => {
      putBack = await hide(home, vanishing);
      line.limit("photos", 0);
      command.stdin?.write("yes\n");
    };
    const first = home.restore(owner, home.fromSheet, { "[yes/no]": answer });
    try {
      await context.step("the photos do not arrive", async () => {
        context.check(
          "their download has begun",
          await first.runsUntil(() => line.holds("photos")),
          true,
        );
        const started = async (): Promise<readonly string[]> =>
          (await home.running()).filter((name) => ["notes", "photos", "web"].includes(name));
        await first.worksUntil(async () => (await started()).length >= 2, idleSeconds);
        context.check("which of notes, photos and web run", await started(), ["notes", "web"]);
      });
      await context.step(
        "the wiki has lost its newest snapshot, and mail its repository",
        async () => {
          line.release();
          const code = await first.end;
          const intact = apps.filter((name) => !["mail", "wiki"].includes(name));
          context.check("applications that run", await home.running(), intact);
          await home.checkOutcome(code, [1]);
          checkDownloads(home);
        },
      );
    } finally {
      await putBack?.();
    }
    if ((await first.end) === 0) return;
    await context.step("both are back in the bucket", async () => {
      await home.checkOutcome(await home.restore(owner, ["--yes"]).end);
    });
  },
};

export const oneRun: Scenario = {
  name: "one run at a time",
  description:
    "a second run is refused; after it has taken over from a sleeping one, no outdated run deletes a newer file",
  run: async (home) => {
    const { context, line, sheet, newLaptop } = home.ground;
    const other = newLaptop();
    const journal = path.join(other.project, journalName(stack));
    const workers = async (): Promise<readonly string[]> =>
      (await Promise.all(withData.map((name) => home.workers(name)))).flat();
    const newerFiles = (): Promise<readonly string[]> =>
      Promise.all(withData.map(async (name) => `${await home.volumeOf(name)}/newer`));
    const checkNewerFiles = async (): Promise<void> => {
      const files = await newerFiles();
      const lacking = withData.filter((_, index) => !existsSync(files[index] ?? ""));
      context.check("applications that have lost their newer file", lacking, []);
    };
    const first = home.restore(newLaptop(), [...home.fromSheet, "--yes"]);
    await context.step(
      "a second run on another laptop, while the first one waits for data",
      async () => {
        // The plan may read data too.
        await first.runsUntil(() => home.ground.node.hasCluster);
        for (const name of withData) line.limit(name, 0);
        const isHeld = (): boolean => withData.some((name) => line.holds(name));
        context.check("a download has begun", await first.runsUntil(isHeld), true);
        const before = await workers();
        const ended = async (): Promise<readonly string[]> => {
          const now = await workers();
          return before.filter((pod) => !now.includes(pod));
        };
        const second = home.restore(other, [sheet, "--yes"]);
        const writes = await second.runsUntil(() => second.engines.includes("up"));
        context.check("it deploys", writes, false);
        context.check("its exit code", await second.kill(), 1);
        context.check("Jobs of the first run that have ended", await ended(), []);
      },
    );
    const plan = readFileSync(journal);
    await context.step("the first laptop sleeps, and the second one ends the restore", async () => {
      await first.worksUntil(() => Promise.resolve(false), 10);
      first.signal("SIGSTOP");
      line.release();
      await home.checkOutcome(await home.restore(other, ["--yes"]).end);
    });
    await context.step("the applications write a file, and the first laptop wakes up", async () => {
      for (const file of await newerFiles()) writeFileSync(file, "newer than the backup\n");
      first.signal("SIGCONT");
      context.check("its exit code", await first.end, 1);
      await checkNewerFiles();
    });
    await context.step("a run with the journal of the finished restore", async () => {
      for (const file of await newerFiles()) writeFileSync(file, "newer than the backup\n");
      writeFileSync(journal, plan);
      await home.restore(other, ["--yes"]).end;
      await checkNewerFiles();
      context.check("applications that run", await home.running(), apps);
    });
  },
};
