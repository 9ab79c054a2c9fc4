import { createHash } from "node:crypto";
import { mkdtempSync, writeFileSync } from "node:fs";
import {
  bucketVariables,
  sourceFile,
  uploadScript,
} from "../../../../components/shared/uploads/bucketUpload";
import { attempt } from "../../grounds/daemons/command";
import { options } from "../../grounds/daemons/run";
import type { Drill } from "../../harness/drill";
import {
  addSnapshot,
  bucketHost,
  deleteObject,
  flipBitOf,
  folderOf,
  putObject,
  restic,
  storedObjects,
} from "../../grounds/daemons/volumes/bucket";
import { password } from "../../grounds/secrets";
import { type Answer, answers, type Fault } from "../../grounds/daemons/volumes/faultyProxy";
import type { Context } from "./owner";
import {
  app,
  lacking,
  repair,
  type Sample,
  sampleOf,
  storedKeys,
  verdict,
  withoutLostFile,
} from "./sample";
import type { VolumeStage } from "./stage";

/** A job or a command, and what must hold after it, whatever the bucket has answered. */
interface Subject {
  readonly name: string;
  readonly prepare: () => Promise<void>;
  /** @returns its message if it has failed */
  readonly run: () => Promise<string | undefined>;
  readonly check: () => Promise<void>;
}

const failureOf = ({ code, output }: { code: number; output: string }): string | undefined =>
  code === 0 ? undefined : output;

function repositorySubjects(context: Context, sample: Sample): readonly Subject[] {
  const { stage } = context;
  const unexpired = sample.contents.filter((line) => !line.includes("[age-32]"));
  const keeps = (expected: readonly string[]) => async (): Promise<void> => {
    context.check("backups that are gone or changed", await lacking(expected), []);
    context.check("the repository", await verdict(), "intact");
  };
  const damage = async (): Promise<void> => {
    await sample.reset();
    await flipBitOf(sample.lostPack);
  };
  const intact = (): Promise<void> => sample.reset();
  const command = (verb: string) => stage.hybrid(["app", verb, app]);
  let damagedKeys: readonly string[] = [];
  return [
    {
      name: "maintenance",
      prepare: intact,
      run: async () => (await stage.maintain(app)).join() || undefined,
      check: keeps(unexpired),
    },
    {
      name: "maintenance after damage",
      prepare: async () => {
        await damage();
        damagedKeys = await storedKeys();
      },
      run: async () => {
        const found = (await stage.maintain(app)).join();
        return found === `${app}: its backups are damaged` ? undefined : found;
      },
      check: async () => {
        context.check("the bucket", await storedKeys(), damagedKeys);
      },
    },
    {
      name: "repair without damage",
      prepare: intact,
      run: async () => {
        const result = await repair(context);
        context.check("it reports damage", /are damaged|lack data/.test(result.output), false);
        return failureOf(result);
      },
      check: keeps(sample.contents),
    },
    {
      name: "repair",
      prepare: damage,
      run: async () => failureOf(await repair(context)),
      check: async () => {
        context.check("the next repair", failureOf(await repair(context)), undefined);
        await keeps(withoutLostFile(sample))();
      },
    },
    {
      name: "backup",
      prepare: intact,
      run: async () => failureOf(await command("backup")),
      check: keeps(sample.contents),
    },
    {
      name: "list",
      prepare: intact,
      run: async () => {
        const result = await command("backups");
        const rows = result.output.match(/\b[0-9a-f]{8}\b/g) ?? [];
        if (result.code === 0) context.check("its rows", rows.length, sample.contents.length);
        return failureOf(result);
      },
      check: () => Promise.resolve(),
    },
  ];
}

/** The script of the jobs for etcd, Vault, DNS and objects. */
function upload(context: Context): Subject {
  const directory = mkdtempSync("/run/upload-");
  writeFileSync(`${directory}/4Z.snap`, "new");
  writeFileSync(`${directory}/${sourceFile}`, "b");
  const endpoint = `http://127.0.0.1:${context.stage.proxy.port}`;
  const bucket = { bucket: "drill", prefix: "etcd", region: "us-east-1", endpoint };
  const keys = { accessKeyId: password, secretKey: password };
  const env = bucketVariables({ ...bucket, cron: "", retentionDays: 30 }, keys);
  // The S3 server dates each file itself. Without a retention, all are old.
  const script = uploadScript(directory, "*.snap", "store:drill/etcd", 0);
  return {
    name: "upload",
    prepare: async () => {
      for (const { key } of await storedObjects(app, "etcd")) await deleteObject(key);
      for (const name of ["1Z.snap", "2Z.snap", "3Z-b.source", "3Z.snap"])
        await putObject(`etcd/${name}`, "old");
    },
    run: async () => {
      const { code, stderr } = await attempt("sh", ["-c", script], "", { env });
      return failureOf({ code, output: stderr });
    },
    check: async () => {
      const names = (await storedObjects(app, "etcd")).map(({ key }) => key.slice(5, -5));
      const kept = [names.includes("2Z"), names.includes("3Z") || names.includes("4Z")];
      context.check("the last file of each source", kept, [true, true]);
    },
  };
}

/**
 * Fails the request with this number, or all from it on. restic retries most errors for 15 minutes, so without SOAK an
 * outage turns into a 403 after 15 seconds, and ends after 45: the backup server reports a 403 as a 500.
 */
function faultAt(first: number, answer: Answer, isLasting: boolean): Fault {
  let [count, start] = [0, 0];
  return () => {
    count += 1;
    if (count === first) start = performance.now();
    if (count < first || (count > first && !isLasting)) return undefined;
    const seconds = options.soak ? 0 : (performance.now() - start) / 1_000;
    if (seconds > 45) return undefined;
    return seconds > 15 && answer !== 404 ? 403 : answer;
  };
}

const seeded = (...words: readonly unknown[]): number =>
  createHash("sha256")
    .update([options.seed, ...words].join())
    .digest()
    .readUInt32BE();

export const unreadableTime: Drill<VolumeStage> = {
  name: "unreadable time",
  description:
    "a snapshot that was dated ahead expires no other, also if its upload time is refused",
  run: async (context) => {
    const { stage } = context;
    await restic("ahead", "init");
    await addSnapshot("ahead", 1, 100);
    const [ahead] = await storedObjects("ahead", `${folderOf("ahead")}/snapshots`);
    for (const days of [110, 100]) await addSnapshot("ahead", days);
    const findings = await stage.proxy.during(
      (line) => (line === `HEAD /drill/${ahead?.key}` ? 403 : undefined),
      () => stage.maintain("ahead"),
    );
    context.check("the doctor names the bucket", findings.join().includes(bucketHost), true);
    const ages = (await restic("ahead", "snapshots")).match(/age-\d+/g);
    context.check("the snapshots", ages, ["age-110", "age-100", "age-1"]);
  },
};

export const noAnswer: Drill<VolumeStage> = {
  name: "missing or silent bucket",
  description: "the list of backups fails, names the bucket, and does not deny the backups",
  run: async (context) => {
    const { stage } = context;
    await (await sampleOf(context)).reset();
    for (const answer of [404, "silence"] as const) {
      const { code, output } = await stage.proxy.during(
        () => answer,
        () => stage.hybrid(["app", "backups", app]),
      );
      const isRight = code === 1 && output.includes("bucket") && !output.includes("no backup yet");
      context.check(`its message after ${answer}`, isRight || output, true);
    }
  },
};

/** Each answer once and as an outage; without SOAK, one of the two for a subject that must delete nothing. */
const sweepOf = (name: string, hasAllCases: boolean): Drill<VolumeStage> => ({
  name: `${name} (failing bucket)`,
  description:
    "after an error at a random request, no backup is lost, and the message names the bucket",
  run: async (context) => {
    const { proxy } = context.stage;
    const subjects = [...repositorySubjects(context, await sampleOf(context)), upload(context)];
    const subject = subjects.find((one) => one.name === name);
    if (subject === undefined) throw new Error(`${name}: is no subject`);
    let requests = 0;
    await context.step("without a fault", async () => {
      await subject.prepare();
      const count: Fault = () => void (requests += 1);
      context.check("its failure", await proxy.during(count, subject.run), undefined);
      await subject.check();
    });
    for (const answer of options.soak ? [...answers, "silence" as const] : answers) {
      const kinds = hasAllCases || options.soak ? [false, true] : [seeded(name, answer) % 2 === 0];
      for (const isLasting of kinds) {
        const first = (seeded(name, answer, isLasting) % requests) + 1;
        const when = `${isLasting ? "from" : "at"} request ${first} of ${requests}`;
        await context.step(`${answer} ${when}`, async () => {
          await subject.prepare();
          const failure = await proxy.during(faultAt(first, answer, isLasting), subject.run);
          if (failure !== undefined) {
            const isRight = /bucket|S3|store:drill/.test(failure) && !failure.includes("--repair");
            context.check("its message names the bucket, and no repair", isRight || failure, true);
          }
          await subject.check();
        });
      }
    }
  },
});

export const sweeps = [
  ...["maintenance", "repair", "upload"].map((name) => sweepOf(name, true)),
  ...["maintenance after damage", "repair without damage", "backup", "list"].map((name) =>
    sweepOf(name, false),
  ),
];
