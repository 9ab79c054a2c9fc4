import { randomBytes } from "node:crypto";
import { linkSync, readdirSync } from "node:fs";
import { salvageScript } from "../../../../platform/apps/components/backupScripts";
import { restoreMarker } from "../../../../platform/backups/components/names";
import {
  flipBitOf,
  folderOf,
  putObject,
  storedObjects,
} from "../../grounds/daemons/volumes/bucket";
import type { Drill } from "../../harness/drill";
import { backedUp, dataStep, loseFiles, startScript } from "./onePass";
import { commands, filesOf, pages, write } from "./owner";
import { app } from "./sample";
import type { VolumeStage } from "./stage";

const packs = () => storedObjects(app, `${folderOf(app)}/data`);
const listedIn = (error: string) => error.match(/(?<=^ {2}volume data: \/my pages\/).*/gm) ?? [];

export const lostFiles: Drill<VolumeStage> = {
  name: "lost files",
  description: "a restore after a loss lists and leaves out damaged files, but no unreadable ones",
  run: async (context) => {
    const film = "film: $(ü) *";
    // restic splits a file of this size, so it writes the intact parts.
    const first = await backedUp(context, async () => {
      await write(pages(app), film, randomBytes(9 * 2 ** 20));
      linkSync(`${pages(app)}/${film}`, `${pages(app)}/film link`);
    });
    for (let index = 0; index < 25; index++)
      await write(pages(app), `photo ${index}`, randomBytes(2 ** 14));
    linkSync(`${pages(app)}/photo 0`, `${pages(app)}/photo link`);
    await commands(context, app).backUp();
    const snapshots = await storedObjects(app, `${folderOf(app)}/snapshots`);
    const id = snapshots.map(({ key }) => key.slice(-64)).find((one) => one !== first.id) ?? "";
    const [files, [ofFilm, ofPhotos]] = [await filesOf(app), await packs()];
    if (!ofFilm || !ofPhotos) throw new Error("the sample is incomplete");

    await flipBitOf(ofFilm);
    await loseFiles();
    for (const attempt of ["one flipped bit", "the next attempt"]) {
      context.check(attempt, listedIn(await dataStep(context, id)), ["film link", film]);
      context.check(
        "exactly the other files",
        (await filesOf(app)).filter((line) => !line.includes(restoreMarker)),
        files.filter((line) => !line.includes("film")),
      );
    }

    await loseFiles();
    const variables = { SNAPSHOT: id, OVERWRITE: "always" };
    const { code, log } = await context.stage.proxy.during(
      (line) => (line.includes(ofPhotos.key) ? 403 : undefined),
      () => startScript(context, variables, {}, {}, salvageScript).ended,
    );
    context.check("beside a refused download", [code, /^lost /m.test(log)], [1, false]);

    await putObject(ofPhotos.key, randomBytes(ofPhotos.content.length));
    const error = await dataStep(context, id);
    context.check(
      "28 lost files",
      [listedIn(error).length, error.split("\n").at(-1), readdirSync(pages(app))],
      [20, "  and 8 more", []],
    );

    for (const { key, content } of [ofFilm, ofPhotos]) await putObject(key, content);
    context.check("intact again", [await dataStep(context, id), await filesOf(app)], ["", files]);
  },
};
