import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { once } from "node:events";
import { type Figure, inRounds, ratioOf } from "../../harness/bench";
import { giveTo } from "../../grounds/daemons/container";
import type { Drill } from "../../harness/drill";
import { podOfCronJob, start } from "./longBackups";
import { backedUp, dataStep, loseFiles } from "./onePass";
import { pages, write } from "./owner";
import type { VolumeStage } from "./stage";

const app = "report";

async function fill(): Promise<void> {
  for (let index = 0; index < 20_000; index++) {
    const folder = `${pages(app)}/${index % 200}`;
    mkdirSync(folder, { recursive: true });
    writeFileSync(`${folder}/${index}`, randomBytes(8_192));
  }
  for (const film of ["a", "b", "c"]) await write(pages(app), film, randomBytes(48 * 2 ** 20));
  await giveTo(1_000, pages(app));
}

/** Writes the figures of `make bench NAME=restore` to a JSON file. */
export const restoreTimes = (file: string): Drill<VolumeStage> => ({
  name: "restore times",
  description: "the data step against plain restic, behind a delay of 40 ms",
  run: async (context) => {
    const { proxy } = context.stage;
    const { id } = await backedUp(context, fill);
    const plain = async (): Promise<string> => {
      const script = `restic restore --no-lock ${id}:/volumes/data --target /volumes/data`;
      const { child } = start(context, app, podOfCronJob(context, app, "restore"), script, {});
      const [code] = (await once(child, "exit")) as [number];
      return code === 0 ? "" : `exit code ${code}`;
    };
    const measured = (work: () => Promise<string>) => async () => {
      await loseFiles();
      const [before, started] = [proxy.downloaded, performance.now()];
      context.check("its error", await work(), "");
      return {
        seconds: (performance.now() - started) / 1_000,
        bytes: proxy.downloaded - before,
      };
    };
    proxy.delayMilliseconds = 40;
    const [ours = [], restic = []] = await inRounds([
      measured(() => dataStep(context, id)),
      measured(plain),
    ]);
    const compared = "the data step of `hybrid restore`, against `restic restore`";
    const figures: readonly Figure[] = [
      { what: `Duration of ${compared}`, value: ratioOf(ours, restic, "seconds") },
      { what: `Bytes downloaded by ${compared}`, value: ratioOf(ours, restic, "bytes") },
    ];
    writeFileSync(file, JSON.stringify(figures));
  },
});
