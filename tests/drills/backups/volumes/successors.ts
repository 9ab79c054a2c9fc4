import { rmSync, writeFileSync } from "node:fs";
import { type Json, type JsonObject, objectsAt, textAt } from "../../../../base/json";
import { claimDirectory, hasUsers } from "../../grounds/daemons/container";
import type { Drill } from "../../harness/drill";
import {
  addSnapshot,
  deleteObject,
  restic,
  storedObjects,
} from "../../grounds/daemons/volumes/bucket";
import { commands, pages, write } from "./owner";
import type { VolumeStage } from "./stage";

const app = "shop";
const volume = claimDirectory(app, "data");

const snapshots = async (): Promise<readonly JsonObject[]> =>
  objectsAt(JSON.parse(await restic(app, "snapshots", "--host=app", "--json")) as Json);

export const successors: Drill<VolumeStage> = {
  name: "successors",
  description: "neither a failed run nor a new disk expires the last complete backup of a disk",
  run: async (context) => {
    const { backUp, list } = commands(context, app);
    const titles = new Map<string, string>();
    const take = async (title: string, code = 0): Promise<JsonObject | undefined> => {
      await backUp(code);
      const added = (await snapshots()).filter((one) => !titles.has(textAt(one, "id")));
      for (const one of added) titles.set(textAt(one, "id"), title);
      return added.at(-1);
    };
    const newDisk = async (): Promise<void> => {
      rmSync(volume, { recursive: true, force: true });
      await write(pages(app), "text", "some");
    };
    for (const { key } of await storedObjects(app)) await deleteObject(key);

    await newDisk();
    const first = await take("first");
    const second = await take("last complete");
    context.check("the parent of the second", textAt(second, "parent"), textAt(first, "id"));
    await write(volume, "broken", "");
    await take("failed copy", 1);
    rmSync(`${volume}/broken`);
    // Without other users, the pod can read every file.
    const partial = hasUsers() ? ["unreadable file"] : [];
    writeFileSync(`${volume}/secret`, "of root", { mode: 0o600 });
    for (const title of partial) await take(title, 1);
    await newDisk();
    await take("first of the new disk");
    await take("last of the new disk");
    const marked: readonly string[] = (await list()).match(/\w{8}(?= .*incomplete)/g) ?? [];
    context.check(
      "the backups that the list marks",
      [...titles].filter(([id]) => marked.includes(id.slice(0, 8))).map(([, title]) => title),
      ["failed copy", ...partial],
    );

    // The retention counts from the newest backup.
    await addSnapshot(app, -31, -31, "later");
    context.check("faults of the maintenance", await context.stage.maintain(app), []);
    const kept = (await snapshots()).map((one) => titles.get(textAt(one, "id")));
    context.check(
      "the backups after 31 days",
      [...new Set(kept)],
      ["last complete", "failed copy", ...partial, "last of the new disk"],
    );
  },
};
