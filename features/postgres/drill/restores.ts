import { readFileSync } from "node:fs";
import type { CheckContext } from "../../../cli/doctor/checkContext";
import { run } from "../../../config/processes";
import { program } from "../../../config/root";
import { seconds } from "../../../lab/daemons/command";
import type { Drill } from "../../../lab/drills/drill";
import { type Context, shellOf } from "../../../lab/pods/podDrill";
import type { RealNodeStage } from "../../../lab/realNode/stage";
import { storageClass } from "../../../lab/realNode/volumes";
import { inPrimary } from "../backups";
import { namespace } from "../databases";
import doctor from "../doctor";
import {
  becomesHealthy,
  formerImage,
  rendered,
  settingsWith,
  sqlOf,
  upgradedApps,
} from "./deployment";

/** Runs `hybrid feature postgres …` with an answer to its question. @returns its exit code and output */
async function hybrid({ stage }: Context, answer: string, ...args: readonly string[]) {
  const env = { ...process.env, KUBECONFIG: stage.kubeconfigFile };
  const file = program("features/postgres/drill/runCommand.ts");
  const onOutput = (text: string): void => void process.stdout.write(text);
  return run(process.execPath, [...file, ...args], { env, input: `${answer}\n`, onOutput });
}

async function toMoment(context: Context): Promise<void> {
  const [wiki, bot] = [sqlOf(context, "wiki"), sqlOf(context, "chat-bot")];
  const notes = "SELECT string_agg(text, ' ' ORDER BY id) FROM notes";
  context.check("base backup", (await hybrid(context, "", "backup")).code, 0);
  await bot(
    "CREATE TABLE notes (id serial, text text, v vector(1)); INSERT INTO notes (text) VALUES ('kept')",
  );
  const file = await bot("SELECT lo_from_bytea(0, 'file')");
  await seconds(2);
  const moment = new Date().toISOString();
  await seconds(2);
  await bot("DELETE FROM notes; INSERT INTO notes (text) VALUES ('newer')");
  await wiki("CREATE TABLE later AS SELECT 'untouched'");

  const foreign = await hybrid(context, "yes", "--other-stack", "restore", moment, "chat-bot");
  const isRefused = foreign.output.includes("expected a cluster that backs up to");
  context.check("with the file of another stack", [isRefused, await bot(notes)], [true, "newer"]);
  const declined = await hybrid(context, "no", "restore", moment, "chat-bot");
  context.check("after the answer no", [declined.code, await bot(notes)], [1, "newer"]);
  const tooEarly = await hybrid(context, "yes", "restore", "2020-01-01T00:00Z", "chat-bot");
  const isExplained = tooEarly.output.includes("no target backup found");
  context.check("before the first backup", [isExplained, await bot(notes)], [true, "newer"]);

  const { code, output } = await hybrid(context, "yes", "restore", moment, "chat-bot");
  context.check("exit code", code, 0);
  const write = "INSERT INTO notes (text) VALUES ('again'); ALTER TABLE notes ADD more int";
  context.check("restored, and writable", await bot(`${write}; ${notes}`), "kept again");
  context.check("its large object", await bot(`SELECT encode(lo_get(${file}), 'escape')`), "file");
  context.check("the other database", await wiki("TABLE later"), "untouched");
  const former = /app_chat_bot_\d+/.exec(output)?.[0] ?? "";
  const kept = await context.stage.kubectl(
    ...inPrimary("postgres", "psql", "-qAtc", notes, former),
  );
  context.check("the former database", kept.trim(), "newer");
  const kinds = "clusters,objectstores,networkpolicies,pvc,pods";
  const left = await context.stage.kubectl("get", "-n", namespace, kinds, "-o=name");
  context.check("left of the temporary cluster", left.match(/.*-past.*/g), null);
}

async function majorUpgrade(context: Context): Promise<void> {
  const photos = sqlOf(context, "photos");
  const state =
    "SELECT current_setting('server_version_num')::int / 10000, string_agg(name, ' ') FROM albums";
  await photos("CREATE TABLE albums AS SELECT 'summer' AS name");
  context.check("before", await photos(state), "17|summer");
  context.check("base backup", (await hybrid(context, "", "backup")).code, 0);
  await context.stage.apply(await rendered(settingsWith(upgradedApps)));
  await context.eventually("after", "18|summer", () => photos(state), 600);
  await becomesHealthy(context, "photos-db", 1);
  context.check("base backup", (await hybrid(context, "", "backup")).code, 0);
  await photos("INSERT INTO albums VALUES ('winter')");
  const restored = async (...more: readonly string[]) => {
    const { code } = await hybrid(context, "yes", "restore", "latest", "photos", ...more);
    return [code, await photos(state)];
  };
  context.check("restored with the newest commit", await restored(), [0, "18|summer winter"]);
  const former = await restored(`image=${formerImage.name}`);
  context.check("restored from the former version", former, [0, "18|summer"]);
}

async function walCheck(context: Context): Promise<void> {
  const kubeconfig = readFileSync(context.stage.kubeconfigFile, "utf8");
  const parts: Pick<CheckContext, "settings" | "outputs" | "run"> = {
    settings: settingsWith(),
    outputs: () => Promise.resolve({ kubeconfig }),
    run: (name, args, variables) => run(name, args, { env: { ...process.env, ...variables } }),
  };
  const outcomes = async () =>
    (await doctor[0]?.run(parts as CheckContext))
      ?.filter(({ subject }) => subject.startsWith("WAL"))
      .map(({ outcome }) => outcome);
  const disks = (await doctor[0]?.run(parts as CheckContext))?.filter((one) =>
    /\d+ % used/.test(JSON.stringify(one)),
  );
  context.check("disks with their use", disks?.length, 2);
  context.check("working archives", await outcomes(), ["ok", "ok"]);
  // The archiver ignores a file with this name.
  const inPhotos = shellOf(context, namespace, "service/photos-db-rw", "postgres");
  await inPhotos("touch -t 202001010000 $PGDATA/pg_wal/archive_status/stuck.ready");
  context.check("WAL that has waited long", await outcomes(), ["ok", "problem"]);
}

export const restores: Drill<RealNodeStage> = {
  name: "restores",
  description: "one database returns to a moment from the bucket, and no other data changes",
  run: async (context) => {
    // Nothing adapts the objects that the command creates.
    const retaining = (name: string) => ({
      ...storageClass,
      metadata: { name },
      reclaimPolicy: "Retain",
    });
    await context.stage.apply(["local-path", "proxmox"].map(retaining));
    await context.step("to a moment", () => toMoment(context));
    await context.step("a major upgrade", () => majorUpgrade(context));
    await context.step("the doctor", () => walCheck(context));
  },
};
