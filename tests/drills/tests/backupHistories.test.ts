import { execFileSync } from "node:child_process";
import { expiredSnapshots } from "../../../platform/backups/components/retention";
import { randomNumbers } from "../harness/randomNumbers";

/* Random histories of one repository. The maintenance runs several times in each, with the real program of jq. */

const [days, day, histories] = [30, 86_400, 40] as const;

/** What happened, which the retention must infer from tags and times. */
interface Taken {
  readonly id: string;
  readonly run: string;
  readonly hostname: string;
  readonly path: string;
  /** Those that held data. */
  readonly disks: readonly string[];
  /** The true time, in seconds. */
  readonly stored: number;
  readonly dated: number;
  readonly outcome: "complete" | "failed copy" | "partial" | "record";
  /** Releases before 0.5.0 write no tags, and 0.3.0 writes to the old repository. */
  readonly release: number;
}

function historyOf(seed: number, lastRelease: number): readonly Taken[] {
  const random = randomNumbers(seed);
  const chance = (percent: number): boolean => random() * 100 < percent;
  const all: Taken[] = [];
  let count = 0;
  const newDisk = (): string => `disk${count++}`;
  // An application with three paths, and a claim. A path without a disk is removed, skipped or empty.
  let paths: (string | undefined)[] = [newDisk(), newDisk(), undefined, newDisk()];
  let release = Math.min(lastRelease, 3 + (seed % 3));
  let [now, skew, failing] = [Date.UTC(2030, 0, 1) / 1_000, 0, false];
  for (let night = 0; night < 40; night++) {
    now += day * (chance(10) ? Math.ceil(random() * 90) : 1 + Math.floor(random() * 4));
    if (chance(10) && release < lastRelease) release++;
    if (chance(skew === 0 ? 8 : 40))
      skew = skew === 0 ? Math.round((random() - 0.5) * 800) * day : 0;
    if (chance(failing ? 15 : 6)) failing = !failing;
    // A rebuilt cluster, or a name that is used again.
    if (chance(4)) paths = paths.map((disk) => disk && newDisk());
    paths = paths.map((disk) => {
      if (chance(3)) return undefined;
      return chance(4) ? newDisk() : disk;
    });
    for (const [host, path, disks] of [
      ["app", "/volumes", paths.slice(0, 3)],
      ["claim", "/volumes/claim", paths.slice(3)],
    ] as const) {
      if (chance(15)) continue;
      const failure = () => (chance(50) ? "partial" : "failed copy");
      const outcome = failing ? failure() : "complete";
      const id = String(count++);
      const hostname = chance(6) ? `before-restore-${host}` : host;
      const stored = (now += 60);
      const taken = { id, run: id, hostname, path, stored, dated: stored - 30 + skew, release };
      all.push({ ...taken, outcome, disks: disks.filter((disk) => disk !== undefined) });
      if (outcome !== "partial" || release < 5) continue;
      all.push({
        ...taken,
        id: `${id}r`,
        hostname: "failed",
        dated: 0,
        outcome: "record",
        disks: [],
      });
    }
  }
  return all;
}

const timeOf = (seconds: number): string => new Date(seconds * 1_000).toISOString();

const snapshotOf = ({
  id,
  run,
  hostname,
  path,
  disks,
  stored,
  dated,
  outcome,
  release,
}: Taken) => ({
  id,
  hostname,
  paths: [path],
  time: timeOf(dated),
  stored: timeOf(stored),
  tags:
    release < 5
      ? null
      : [
          `run:${run}`,
          ...disks.map((disk) => `disk:${disk}`),
          ...(outcome === "record" || outcome === "failed copy" ? ["failed"] : []),
        ],
});

/** For each repository, the ids that a program expires. */
function expiredIn(repositories: readonly (readonly Taken[])[], program = expiredSnapshots) {
  const input = JSON.stringify(
    repositories.map((all) => ({
      own: all.filter(({ release }) => release > 3).map(snapshotOf),
      old: all.filter(({ release }) => release === 3).map(snapshotOf),
    })),
  );
  const args = ["--argjson", "days", String(days), `map([(${program}) | .[4:]])`];
  return JSON.parse(execFileSync("jq", args, { input, encoding: "utf8" })) as readonly string[][];
}

/** For each history, the snapshots that are left if the maintenance runs after each quarter of it. */
function maintained(all: readonly (readonly Taken[])[]): readonly (readonly Taken[])[] {
  let left: readonly (readonly Taken[])[] = all.map(() => []);
  for (const quarter of [0, 1, 2, 3]) {
    const grown = all.map((history, index) => [
      ...(left[index] ?? []),
      ...history.slice((history.length * quarter) / 4, (history.length * (quarter + 1)) / 4),
    ]);
    const expired = expiredIn(grown);
    left = grown.map((taken, index) => taken.filter(({ id }) => !expired[index]?.includes(id)));
  }
  return left;
}

const seeds = Array.from({ length: histories }, (_, seed) => seed + 1);
const isRegular = ({ hostname }: Taken): boolean => hostname === "app" || hostname === "claim";

describe("over random histories", () => {
  const all = seeds.map((seed) => historyOf(seed, 5));
  let left: readonly (readonly Taken[])[] = [];
  beforeAll(() => {
    left = maintained(all);
  });

  /** The snapshots that `choose` picks from a history, and that have expired. */
  const lost = (choose: (history: readonly Taken[]) => readonly (Taken | undefined)[]) =>
    all.flatMap((history, index) =>
      choose(history)
        .filter((one) => one !== undefined && !left[index]?.includes(one))
        .map((one) => ({ seed: seeds[index], ...one })),
    );

  it("keeps the last backup of each disk that held data, and its last complete one", () => {
    const last = lost((history) => {
      const tagged = history.filter(({ release }) => release === 5);
      return [...new Set(tagged.flatMap(({ disks }) => disks))].flatMap((disk) => {
        const own = tagged.filter(({ disks }) => disks.includes(disk));
        const regular = own.filter(isRegular);
        return [
          own.at(-1),
          regular.at(-1),
          regular.findLast(({ outcome }) => outcome === "complete"),
        ];
      });
    });
    expect(last).toEqual([]);
  });

  it("keeps the last backup that an earlier release took of each item", () => {
    const last = lost((history) =>
      ["app", "claim"].map((host) =>
        history.findLast(({ release, hostname }) => release < 5 && hostname === host),
      ),
    );
    expect(last).toEqual([]);
  });

  it("keeps each backup that was uploaded within the retention", () => {
    const recent = lost((history) =>
      history.filter(({ stored }) => stored > (history.at(-1)?.stored ?? 0) - days * day),
    );
    expect(recent).toEqual([]);
  });

  it("expires each backup whose disks are in a later one that is older than the retention", () => {
    const superseded = all.flatMap((history) => {
      const timely = history.filter((one) => one.release === 5 && one.dated === one.stored - 30);
      const good = timely.filter((one) => isRegular(one) && one.outcome === "complete");
      const old = good.filter(({ stored }) => stored <= (good.at(-1)?.dated ?? 0) - days * day);
      return timely.filter(({ path, stored, disks }) =>
        old.some(
          (later) =>
            later.path === path &&
            later.stored > stored &&
            disks.every((disk) => later.disks.includes(disk)),
        ),
      );
    });
    expect(superseded.length).toBeGreaterThan(histories * 10);
    expect(left.flat().filter((one) => superseded.includes(one))).toEqual([]);
  });
});

/** The rule of 0.4.0, for times in UTC. */
const formerRule = `
[to_entries[] | .key as $repository | .value[]
  | (.stored[0:19] + "Z" | fromdate) as $stored | (.time[0:19] + "Z" | fromdate) as $dated
  | (.hostname | startswith("before-")) as $undoes
  | {$repository, id, $stored, $undoes, time: ([$dated, $stored] | min),
     series: ([.hostname, .paths] | tojson), counts: ($dated <= $stored + 3600 and ($undoes | not))}] as $all
| ([$all[] | select(.counts and .repository == "own") | .time] | max // empty | . - $days * 86400) as $limit
| (reduce ($all[] | select(.counts and .stored <= $limit)) as $one ({};
    .[$one.series] = ([.[$one.series], $one.time] | max))) as $replaced
| $all[]
| select(.time < (if .undoes then [$replaced[]] | max else $replaced[.series] end))
| "\\(.repository) \\(.id)"`;

it.each([4, 5] as const)("up to 0.%d.0, expires only what the rule of 0.4.0 expires", (release) => {
  const all = seeds.map((seed) => historyOf(seed, release));
  const [now, former] = [expiredIn(all), expiredIn(all, formerRule)];
  const more = now.flatMap((ids, index) =>
    ids
      .filter((id) => !former[index]?.includes(id) && !id.endsWith("r"))
      .map((id) => [seeds[index], id]),
  );
  expect(more).toEqual([]);
  expect(now.flat().length).toBeGreaterThan(former.flat().length / 2);
});

it("keeps 31 of 100 nightly backups of the same disks", () => {
  const nights = Array.from({ length: 100 }, (_, night): Taken => {
    const [id, stored] = [String(night), night * day];
    const same = { hostname: "app", path: "/volumes", disks: ["a", "b"] };
    return { ...same, id, run: id, stored, dated: stored, outcome: "complete", release: 5 };
  });
  expect(maintained([nights])).toEqual([nights.slice(-days - 1)]);
});
