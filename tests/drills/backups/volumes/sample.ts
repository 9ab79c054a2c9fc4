import { randomBytes } from "node:crypto";
import { rmSync } from "node:fs";
import { verifiedFolder, verifyRunsOf } from "../../../../platform/backups/model/server";
import { type Json, numberAt, objectsAt, templateText, textAt } from "../../../../base/json";
import { messageOf } from "../../../../base/messageOf";
import {
  addSnapshot,
  deleteObject,
  folderOf,
  putObject,
  restic,
  storedObjects,
} from "../../grounds/daemons/volumes/bucket";
import { commands, type Context, pages, write } from "./owner";

export const app = "report";
const folder = folderOf(app);

/** The keys of the repository, without its locks. */
export const storedKeys = async (): Promise<readonly string[]> =>
  (await storedObjects(app))
    .map(({ key }) => key)
    .filter((key) => !key.includes("/locks/"))
    .toSorted();

/** A line for each snapshot: its time, its tags without those of the retention, and its files that have content. */
export async function contents(): Promise<readonly string[]> {
  const read = async (...args: readonly string[]) =>
    objectsAt(JSON.parse(await restic(app, ...args, "--no-lock", "--json")) as Json);
  const [snapshots, found] = await Promise.all([read("snapshots"), read("find", "*")]);
  const lines = snapshots.map((snapshot) => {
    const names = found
      .filter((one) => one["snapshot"] === snapshot["id"])
      .flatMap((one) => objectsAt(one, "matches"))
      .filter((file) => numberAt(file, "size") > 0)
      .map((file) => textAt(file, "path").replace(/.*\//, ""));
    const tags = [snapshot["tags"] ?? []]
      .flat()
      .map(templateText)
      .filter((tag) => !tag.includes(":"));
    return `${textAt(snapshot, "time")} [${tags.join()}] ${names.join()}`;
  });
  return [...new Set(lines)];
}

/** `intact`, or the errors that restic finds in all data. */
export const verdict = (): Promise<string> =>
  restic(app, "check", "--no-lock", "--read-data").then(() => "intact", messageOf);

/** A repository in which only `age-32` has expired. Of two backups of the volume, the first has the file `deleted`. */
async function sampleRepository(context: Context) {
  const { backUp } = commands(context, app);
  for (const { key } of await storedObjects(app)) await deleteObject(key);
  rmSync(pages(app), { recursive: true, force: true });
  await write(pages(app), "deleted", randomBytes(2 ** 19));
  await backUp();
  const [lostPack, firstTrees] = await storedObjects(app, `${folder}/data`);
  const [index] = await storedObjects(app, `${folder}/index`);
  rmSync(`${pages(app)}/deleted`);
  await write(pages(app), "kept", randomBytes(2 ** 20));
  await backUp();
  const [keptPack] = await storedObjects(app, `${folder}/data`);
  for (const days of [32, 31, 20]) await addSnapshot(app, days);
  const objects = await storedObjects(app);
  if (!lostPack || !firstTrees || !index || !keptPack) throw new Error("the sample is incomplete");
  return {
    lostPack,
    firstTrees,
    index,
    keptPack,
    contents: await contents(),
    /** Returns to this state. The next maintenance reads `pack`. */
    reset: async (pack = lostPack): Promise<void> => {
      for (const { key } of await storedObjects(app)) await deleteObject(key);
      for (const { key, content, time } of objects) await putObject(key, content, time);
      const lastPart = Number.parseInt(pack.key.slice(-64, -62), 16) % verifyRunsOf({});
      await putObject(`apps/${verifiedFolder}/${app}`, String(lastPart));
    },
  };
}

export type Sample = Awaited<ReturnType<typeof sampleRepository>>;

let shared: Promise<Sample> | undefined;

/** All scenarios share it, and start with `reset`. */
export const sampleOf = (context: Context): Promise<Sample> =>
  (shared ??= sampleRepository(context));

/** The contents after a repair that could not upload `deleted` again. */
export const withoutLostFile = (sample: Sample): readonly string[] =>
  sample.contents.map((line) => line.replace("[] deleted", "[repaired] "));

export const repair = ({ stage }: Context) =>
  stage.hybrid(["app", "backup", app, "--repair", "--yes"]);

/** The expected lines that the repository lacks. */
export async function lacking(expected: readonly string[]): Promise<readonly string[]> {
  const found = await contents();
  return expected.filter((line) => !found.includes(line));
}
