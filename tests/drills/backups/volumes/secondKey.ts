import { createHash } from "node:crypto";
import { runBesideServer, serverTemplate } from "../../../../cli/backups/server/jobs";
import { clientCredentials } from "../../../../platform/backups/components/credentials";
import { dropDamageScript } from "../../../../platform/backups/components/scripts";
import type { Drill } from "../../harness/drill";
import {
  deleteObject,
  folderOf,
  putObject,
  resticIn,
  storedObjects,
} from "../../grounds/daemons/volumes/bucket";
import { password } from "../../grounds/secrets";
import { app, lacking, repair, sampleOf, storedKeys, verdict } from "./sample";
import type { VolumeStage } from "./stage";

const keyFolder = `${folderOf(app)}/keys`;

const keyFiles = async (): Promise<readonly string[]> =>
  (await storedObjects(app, keyFolder)).map(({ key }) => key);

/** Adds a key that restic tries before or after the right one. Its name is its checksum, and spaces change that. */
async function addKey(content: Buffer, isFirst: boolean): Promise<void> {
  const [own = ""] = await keyFiles();
  for (let text = content.toString(); ; text += " ") {
    const key = `${keyFolder}/${createHash("sha256").update(text).digest("hex")}`;
    if (key < own === isFirst) return putObject(key, text);
  }
}

export const secondKey: Drill<VolumeStage> = {
  name: "second key",
  description:
    "a 404 starts no repository over another, and the repair drops the key of such a start",
  run: async (context) => {
    const { stage } = context;
    const sample = await sampleOf(context);
    await sample.reset();
    const own = await keyFiles();
    await context.step("a 404 ends while restic writes a new key", async () => {
      let writes = 0;
      await stage.proxy.during(
        (line) => ((writes += Number(line.startsWith("PUT"))) < 2 ? 404 : undefined),
        () => stage.hybrid(["app", "backup", app]),
      );
      context.check("it has tried to write", writes > 0, true);
      context.check("the keys", await keyFiles(), own);
    });
    await resticIn("other", clientCredentials(password, app).password, "init");
    const [key, config] = await storedObjects(app, "other");
    if (!key || !config) throw new Error("the other repository is incomplete");
    await context.step("a second key hides the first", async () => {
      await sample.reset();
      await addKey(key.content, true);
      context.check("the doctor", await stage.maintain(app), [`${app}: its backups are damaged`]);
      const { code, output } = await repair(context);
      context.check("exit code of the repair", code === 0 ? 0 : output, 0);
      context.check("the keys", await keyFiles(), own);
      context.check("the repository", await verdict(), "intact");
      context.check("backups that are gone or changed", await lacking(sample.contents), []);
    });
    await context.step("only the second key opens the config", async () => {
      await sample.reset();
      await addKey(key.content, false);
      await putObject(`${folderOf(app)}/config`, config.content);
      const before = await storedKeys();
      context.check("exit code of the repair", (await repair(context)).code, 1);
      context.check("the bucket", await storedKeys(), before);
    });
  },
};

export const loneKey: Drill<VolumeStage> = {
  name: "lone key",
  description: "a first backup that ends between its key and its config has a way out",
  run: async (context) => {
    const { stage } = context;
    const sample = await sampleOf(context);
    const remove = async (keys: readonly string[]): Promise<void> => {
      for (const key of keys) await deleteObject(key);
    };
    await context.step("the repository has only a key", async () => {
      await sample.reset();
      await remove((await storedKeys()).filter((key) => !key.startsWith(keyFolder)));
      const { output } = await stage.hybrid(["app", "backup", app]);
      const fix = `hybrid app backup ${app} --repair`;
      context.check("the next backup names the repair", output.includes(fix) || output, true);
      const repaired = await repair(context);
      context.check("exit code of the repair", repaired.code === 0 ? 0 : repaired.output, 0);
      context.check("the repository", await verdict(), "intact");
    });
    await context.step("the key of a repository without its config stays", async () => {
      await sample.reset();
      await remove([`${folderOf(app)}/config`]);
      const before = await storedKeys();
      context.check("exit code of the repair", (await repair(context)).code, 1);
      context.check("the bucket", await storedKeys(), before);
    });
    await context.step("a key stays if its config has arrived since the question", async () => {
      await sample.reset();
      const before = await keyFiles();
      const variables = { KEYS: before.map((key) => key.slice(-64)).join(" ") };
      const application = stage.application(app);
      const step = { title: "removing the key", fix: "", script: dropDamageScript, variables };
      await runBesideServer(application, { ...step, template: await serverTemplate(application) });
      context.check("the keys", await keyFiles(), before);
    });
  },
};
