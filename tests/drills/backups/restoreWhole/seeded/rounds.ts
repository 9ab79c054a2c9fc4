import type { Json } from "../../../../../base/json";
import { namespace as databases } from "../../../../../platform/features/postgres/databases";
import type { Drill, DrillContext } from "../../../harness/drill";
import { requireEnd } from "../../../harness/hybrid";
import { randomNumbers } from "../../../harness/randomNumbers";
import { differences } from "../files";
import { chosenCopy, declinedCopies } from "./copies";
import { name, type Notes } from "./notes";
import type { Course, Fault, Round } from "./round";
import { survivorHangs, survivorIsOff } from "./survivors";

/** The namespaces whose disks are lost. The cluster stays, because a new one costs several rounds. */
const losses: Readonly<Record<string, readonly string[]>> = {
  "the volumes": [name],
  "the database": [databases],
  "the volumes and the database": [name, databases],
};

/** A key of the application, and its value. */
type Edit = (round: number) => readonly [path: readonly string[], value: Json];

const edits: Readonly<Record<string, Edit>> = {
  "a larger volume": (round) => [["volumes", "/data"], 1 + round],
  "a further volume": (round) => [["volumes", `/more${round % 8}`], 1],
  "a new image": (round) => [["image"], `ghcr.io/me/${name}:1.0.${round}`],
  "a new variable": (round) => [["env"], { ROUND: `${round}` }],
};

/** How the owner goes on, if a restore of the volumes must stop. */
interface Obstacle {
  readonly text: string;
  readonly options?: string;
  readonly repair?: () => Promise<unknown>;
}

const stoppedBy = ({ context, notes, lost, restore }: Round, obstacle: Obstacle): Course => ({
  restore: async () => {
    const end = await restore("--yes");
    await obstacle.repair?.();
    if (!lost.includes(name)) return end;
    requireEnd(context, end, 1, obstacle.text);
    context.check("pods and starts", [(await notes.pods()).length, notes.starts.length], [0, 0]);
    return restore(`--yes ${obstacle.options ?? ""}`);
  },
});

const faults: Readonly<Record<string, Fault>> = {
  "an intact backup": () => Promise.resolve(undefined),
  "an incomplete backup": ({ context, notes }) => notes.backUp(context, true).then(() => undefined),
  "two incomplete backups": async (round) => {
    for (let count = 0; count < 2; count += 1) await round.notes.backUp(round.context, true);
    const options = `--backup ${round.saved.id}`;
    return stoppedBy(round, { text: "its newest backup is incomplete", options });
  },
  "a deleted snapshot": async ({ context, notes }) => {
    const key = (await notes.backUp(context)).keys.find((one) => one.includes("/snapshots/"));
    return notes.estate.bucket.request("DELETE", key ?? "none").then(() => undefined);
  },
  "a damaged pack": async (round) => {
    const { bucket } = round.notes.estate;
    for (const key of round.saved.keys.filter((one) => one.includes("/data/"))) {
      const pack = await bucket.request("GET", key);
      // The smaller pack has the directories.
      if (pack.length < 2 ** 16) continue;
      await bucket.request("PUT", key, Buffer.from(pack).fill(0, 1_000, 1_032));
      const repair = (): Promise<unknown> => bucket.request("PUT", key, pack);
      return stoppedBy(round, { text: "damaged in the backup", repair });
    }
    throw new Error("the backup has no pack with files");
  },
  "a copy of each disk, which the owner declines": declinedCopies,
  "a copy of a disk, which the owner takes": chosenCopy,
  "a survivor that is off": survivorIsOff,
  "a survivor that hangs": survivorHangs,
};

async function play(
  context: DrillContext,
  notes: Notes,
  lost: readonly string[],
  [path, value]: ReturnType<Edit>,
  fault: Fault,
): Promise<void> {
  const restore: Round["restore"] = async (options, conversation) => {
    const end = await notes.hybrid(`restore ${options}`, conversation);
    context.measure(`hybrid restore ${options}`, `\n${end.output.replaceAll(/^/gm, "    | ")}`);
    return end;
  };
  const saved = await notes.backUp(context);
  const course = await fault({ context, notes, saved, lost, restore });
  await notes.write();
  const last = await notes.data();
  const needsBackup = lost.includes(name) && course?.files === undefined;
  for (const namespace of lost) await notes.lose(namespace);
  notes.starts.length = 0;
  notes.owner.edit((file) => {
    file.setIn(["config", "hybrid:apps", 0, ...path], value);
  });
  const end = await (course?.restore() ?? restore("--yes"));
  requireEnd(context, end, 0, "main: restored");
  const [, planned] = /^ +notes +volumes .* ago +(\w{8})/m.exec(end.output) ?? [];
  // Beside a copy, a further volume can get its backup.
  if (course?.files === undefined)
    context.check("the backup in the plan", planned, needsBackup ? saved.id : undefined);
  await context.eventually("it has started", true, () => notes.starts.length > 0);
  const { files, rows } = await notes.data();
  const expected = course?.files ?? (needsBackup ? saved : last).files;
  context.check(
    "its files, now and at each start",
    [files, ...notes.starts].flatMap((one) => differences(one, expected)),
    [],
  );
  // A lost database follows the files of a backup.
  context.check("its rows", rows, (needsBackup && lost.includes(databases) ? saved : last).rows);
}

/** Each entry comes once before any comes again. */
function* shuffled<Value>(
  all: Readonly<Record<string, Value>>,
  random: () => number,
): Generator<[string, Value], never> {
  for (;;) {
    const left = Object.entries(all);
    while (left.length > 0) yield* left.splice(Math.floor(random() * left.length), 1);
  }
}

/**
 * Each round continues with the data that the one before it has restored.
 *
 * @param wanted matches the names of the faults to draw from
 */
export function rounds(
  notes: Notes,
  count: number,
  seed: number,
  wanted: RegExp,
): readonly Drill[] {
  const random = randomNumbers(seed);
  const chosen = Object.entries(faults).filter(([title]) => wanted.test(title));
  if (chosen.length === 0)
    throw new Error(`FAULTS: matches no fault. Faults: ${Object.keys(faults).join("; ")}`);
  const decks = [
    shuffled(losses, random),
    shuffled(edits, random),
    shuffled(Object.fromEntries(chosen), random),
  ] as const;
  return Array.from({ length: count }, (_, index): Drill => {
    const [loss, edit, fault] = [
      decks[0].next().value,
      decks[1].next().value,
      decks[2].next().value,
    ];
    return {
      name: `round ${index + 1}`,
      description: `${fault[0]}, the loss of ${loss[0]}, and ${edit[0]}`,
      run: (context) => play(context, notes, loss[1], edit[1](index + 1), fault[1]),
    };
  });
}
