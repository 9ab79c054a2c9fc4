import type { Drill } from "../../harness/drill";
import { deleteObject, flipBitOf, putObject } from "../../grounds/daemons/volumes/bucket";
import type { Context } from "./owner";
import {
  app,
  contents,
  lacking,
  repair,
  sampleOf,
  storedKeys,
  verdict,
  withoutLostFile,
} from "./sample";
import type { Typing, VolumeStage } from "./stage";

const withQuestions = ({ stage }: Context, typing?: Typing) =>
  stage.hybrid(["app", "backup", app, "--repair"], typing);

async function repairs(context: Context, expected: readonly string[]): Promise<string> {
  const { code, output } = await repair(context);
  context.check("exit code of the repair", code === 0 ? 0 : output, 0);
  context.check("the repository", await verdict(), "intact");
  context.check("backups that are gone or changed", await lacking(expected), []);
  return output;
}

export const kindsOfDamage: Drill<VolumeStage> = {
  name: "kinds of damage",
  description: "the maintenance finds each, and the repair drops only what no volume has",
  run: async (context) => {
    const sample = await sampleOf(context);
    const { keptPack, lostPack, firstTrees, index, contents: all } = sample;
    const truncated = keptPack.content.subarray(0, 2 ** 19);
    const cases = [
      ["a missing pack", keptPack, () => deleteObject(keptPack.key), all],
      ["a truncated pack", keptPack, () => putObject(keptPack.key, truncated), all],
      ["a missing index", keptPack, () => deleteObject(index.key), all],
      [
        "a wrong index that hides a wrong pack",
        lostPack,
        () => Promise.all([flipBitOf(index), flipBitOf(lostPack)]),
        withoutLostFile(sample),
      ],
      [
        "the missing directories of a backup",
        firstTrees,
        () => deleteObject(firstTrees.key),
        all.filter((line) => !line.endsWith(" deleted")),
      ],
    ] as const;
    for (const [name, pack, plant, expected] of cases) {
      await context.step(name, async () => {
        await sample.reset(pack);
        await plant();
        const findings = await context.stage.maintain(app);
        context.check("the doctor", findings, [`${app}: its backups are damaged`]);
        const output = await repairs(context, expected);
        context.check("it shows a loss", output.includes("have lost data"), expected !== all);
        context.check("the doctor after the repair", await context.stage.findings(), []);
      });
    }
  },
};

export const stepsOfRepair: Drill<VolumeStage> = {
  name: "steps of a repair",
  description: "it asks before each deletion, and survives Ctrl-C, a second run and a late refusal",
  run: async (context) => {
    const { stage } = context;
    const sample = await sampleOf(context);
    const expected = withoutLostFile(sample);
    const damage = async (): Promise<void> => {
      await sample.reset();
      await flipBitOf(sample.lostPack);
    };
    await context.step("the questions", async () => {
      await damage();
      const before = await storedKeys();
      const { code, output } = await withQuestions(context);
      context.check("without a terminal", [code, output.includes("--repair --yes")], [1, true]);
      const pack = sample.lostPack.key.slice(-64, -56);
      context.check("it names the pack", output.includes(`to be deleted: 1 (${pack})`), true);
      context.check("the bucket", await storedKeys(), before);
      const second = await withQuestions(context, { after: "[yes/no]", keys: "yes\nno\n" });
      const shown = second.output.match(/stays without its lost data|file ".*"|not confirmed/g);
      context.check("yes, and then no", shown, [
        "stays without its lost data",
        'file "/volumes/data/my pages/deleted"',
        "not confirmed",
      ]);
      context.check("backups that are gone or changed", await lacking(sample.contents), []);
      await repairs(context, expected);
      const [original] = (await contents()).filter((line) => line.endsWith(" deleted"));
      context.check("the damaged backup is replaced", original, undefined);
    });
    await context.step("downloads are refused while restic rewrites the backups", async () => {
      await damage();
      // Its sixth lock: after the packs, the upload, and three times the index.
      let locks = 0;
      const { code, output } = await stage.proxy.during(
        (line) => {
          if (line.startsWith("PUT") && line.includes("/locks/")) locks += 1;
          return locks >= 6 && /^GET .*\/data\/../.test(line) ? 403 : undefined;
        },
        () => repair(context),
      );
      context.check("it stops", [code, output.includes("has failed a request")], [1, true]);
      context.check("backups that are gone or changed", await lacking(expected), []);
    });
    await context.step(
      "the damaged pack has left the index, and its deletion is refused",
      async () => {
        await damage();
        const { code } = await stage.proxy.during(
          (line) => (/^DELETE .*\/data\/../.test(line) ? 403 : undefined),
          () => repair(context),
        );
        const stays = (await storedKeys()).includes(sample.lostPack.key);
        context.check("it stops, and the pack stays", [code, stays], [1, true]);
        await repairs(context, expected);
      },
    );
    for (const after of ["salvaging intact data", "repairing the backups …"]) {
      await context.step(`Ctrl-C at '${after}'`, async () => {
        await damage();
        const args = ["app", "backup", app, "--repair", "--yes"];
        const { code } = await stage.hybrid(args, { after, keys: "\u0003" });
        context.check("exit code", code, 130);
        await repairs(context, expected);
      });
    }
    await context.step("two at once", async () => {
      await damage();
      await Promise.all([repair(context), repair(context)]);
      await repairs(context, expected);
    });
  },
};
