import type { RestoreJournal } from "../../../cli/backups/loss/journal";
import type { Loss } from "../../../cli/backups/loss/loss";
import { matchDatabases } from "../../../cli/backups/recovery/moments";
import { planRecovery } from "../../../cli/backups/recovery/plan";
import { deployedLayout } from "../../../cli/backups/recovery/sharePlaces";
import { formerPlace } from "../../../cli/backups/recovery/text";
import type { RestoreRun } from "../../../cli/commands/restore/context";
import { askAboutExport } from "../../../cli/commands/restore/lostExport";
import { surveyShares } from "../../../cli/commands/restore/shares";
import { appsIn } from "../../../platform/apps/model/resolved";
import { inheritedBackupsOf } from "../../../platform/apps/model/sharedDirectories";
import { savedExportsOf } from "../../../platform/backups/model/shareBackups";
import { parseState } from "../../../base/pulumi/state";
import type { Settings } from "../../../config/sections/settings";
import { savedClaimName } from "../../../config/model/storage/sharedVolume";
import { skipTag } from "../../../platform/backups/model/skipPatterns";
import { exampleInput } from "../../support/examples";
import { hardware, machineNode } from "../../support/hardware";
import { recordedText } from "../../support/recordedState";
import { bucketWith, claim, night, ofApp, settingsWith, snapshot } from "../restoreData/fixtures";

const disk = { node: machineNode().name };
const saved = { ...disk, backup: true };
const nas = { server: "192.168.1.5", path: "/tank" };

const stack = (shares: object, data: string, docs?: string): Settings =>
  settingsWith(
    [
      { use: "immich", hostname: "photos.example.org", shared: { "/data": data } },
      ...(docs
        ? [
            {
              name: "notes",
              image: "ghcr.io/me/notes:1.0.0",
              user: 1_000,
              shared: { "/docs": docs },
            },
          ]
        : []),
    ],
    { ...exampleInput("machine"), tenants: undefined, shares },
  );

const savedClaims = (settings: Settings): readonly string[] => [
  ...savedExportsOf(settings).map((one) => `shares/${savedClaimName(one)}`),
  ...appsIn(settings).flatMap((app) =>
    inheritedBackupsOf(app, settings).map((one) => `${app.name}/${savedClaimName(one)}`),
  ),
];

const skipTagsOf = (settings: Settings, id: string): string[] =>
  savedExportsOf(settings)
    .filter((one) => one.skips !== "" && id === `shares/${savedClaimName(one)}`)
    .map(({ skips }) => skipTag + btoa(skips));

interface Case {
  readonly shares?: Loss["shares"];
  /** Without them, the command has `--yes`. */
  readonly answers?: boolean[];
  readonly lostExport?: boolean;
  /** The stack of the lost cluster, if it has changed since the backups. */
  readonly settings?: Settings;
}

async function plan(
  former: Settings,
  target: Settings,
  {
    shares = { a: "lost", b: "lost", c: "lost" },
    answers,
    lostExport,
    settings = former,
  }: Case = {},
) {
  const repositories = Object.fromEntries(
    ["shares", "immich"].map((name) => [
      `_repositories/${name}`,
      savedClaims(former)
        .filter((id) => id.startsWith(name))
        .map((id) =>
          snapshot("claim", id.replace(name, "/volumes"), night, { tags: skipTagsOf(former, id) }),
        ),
    ]),
  );
  // Immich also has the claim that it mounts.
  const claims = [...savedClaims(settings), "immich/shared-00000000"].map((id) => ({
    ...claim(id),
    spec: { storageClassName: "shared" },
  }));
  const storage = {
    namespaces: [],
    databases: [],
    claims: [...claims, claim("immich/cache", ofApp)],
  };
  const bucket = bucketWith({ settings, repositories });
  const planned = await planRecovery(
    bucket,
    { isNewCluster: false, storage, lostClaims: [], volumes: [], shares },
    { target },
  );
  const terminal = { isInteractive: true, confirm: () => Promise.resolve(answers?.shift()) };
  const run = { settings: target, options: { lostExport }, consent: { yes: !answers }, terminal };
  const { recovery } = await askAboutExport(
    run as unknown as RestoreRun,
    { recovery: planned } as RestoreJournal,
  );
  const writes = recovery.waiting.flatMap(({ parts }) =>
    parts.map((part) => `${formerPlace(part)} ${part.moved ? ">" : "="} ${part.place ?? ""}`),
  );
  return { recovery, bucket, writes: writes.toSorted() };
}

const own = stack({ a: disk }, "a:immich");
const whole = stack({ a: saved }, "a:immich", "a:notes");
const renamed = stack({ b: saved }, "b:immich", "b:notes");

it.each([
  ["nothing changes", own, own, ["a = a", "a/immich = a/immich"]],
  ["'backup' is added", own, whole, ["a = a", "a/immich > a/immich"]],
  ["'backup' is removed", whole, own, ["a = a"]],
  ["the share is renamed", whole, renamed, ["a > b"]],
  [
    "the directory is renamed",
    own,
    stack({ a: disk }, "a:photos"),
    ["a = a", "a/immich > a/photos"],
  ],
  [
    "an export becomes a disk",
    stack({ a: nas }, "a:immich"),
    own,
    ["192.168.1.5:/tank > a", "192.168.1.5:/tank/immich > a/immich"],
  ],
  [
    "one application leaves",
    whole,
    stack({ a: saved, b: disk }, "b:photos", "a:notes"),
    ["a = a", "a/immich > b/photos"],
  ],
  [
    "the share is split",
    whole,
    stack({ b: saved, c: saved }, "b:immich", "c:."),
    ["a/immich > b/immich", "a/notes > c"],
  ],
])(
  "finds the photos if %s, and their database follows them beside a surviving cache",
  async (_, former, target, expected) => {
    const { writes, recovery, bucket } = await plan(former, target);
    expect(writes).toEqual(expected);
    const notes = (await matchDatabases(bucket, recovery, { target })).databaseNotes?.join();
    expect(notes).toContain(`immich: its restored files are of ${night.slice(0, 10)}`);
    expect(notes).not.toContain("files that stay as they are");
  },
);

it("needs the owner's word for a new disk that may have the files already", async () => {
  const former = stack({ a: nas }, "a:immich");
  await expect(plan(former, own, { shares: {} })).rejects.toThrow("agree with --lost-export");
  expect((await plan(former, own, { shares: {}, lostExport: true })).writes).toHaveLength(2);
});

it("offers a directory's own backup if 'backup' was deployed after the last backup", async () => {
  const { writes } = await plan(own, whole, { settings: whole, answers: [true] });
  expect(writes).toEqual(["a = a", "a/immich > a/immich"]);
});

it.each([
  ["two backups lead to one place", stack({ a: saved, c: saved }, "a:immich", "c:notes"), {}],
  ["the rename was deployed after the last backup", whole, { settings: renamed }],
])("asks if %s", async (_, former, more) => {
  await expect(plan(former, renamed, { ...more, lostExport: true })).rejects.toThrow(
    "Add its files to b? Fix: answer in a terminal",
  );
  const declined = await plan(former, renamed, { ...more, answers: [] });
  expect([declined.writes, declined.recovery.withoutBackup]).toEqual([[], ["the share b"]]);
  const { writes, recovery } = await plan(former, renamed, { ...more, answers: [true] });
  expect([writes, recovery.withoutBackup]).toEqual([[expect.stringMatching(/> b$/)], []]);
});

it.each([whole, renamed])(
  "writes nothing to a renamed share that has survived (%#)",
  async (settings) => {
    const shares = { a: "survived", b: "survived" } as const;
    expect((await plan(whole, renamed, { shares, settings, lostExport: true })).writes).toEqual([]);
  },
);

describe("the state of a release", () => {
  const { resources } = parseState(recordedText("fe4f3618-machine", "state.json")).deployment;
  const { mounts } = deployedLayout(resources, own);

  it("shows that a share is renamed, whose surviving directory would stay behind", () => {
    const {
      app = "",
      mountPath = "",
      place = "",
    } = mounts.find((one) => one.place.startsWith("sharedStorage/")) ?? {};
    const shared = { [mountPath]: place.replace("sharedStorage/", "b:") };
    const settings = settingsWith(
      [{ name: app, image: "ghcr.io/me/app:1.0.0", user: 1_000, shared }],
      { ...exampleInput("machine"), tenants: undefined, shares: { b: disk } },
    );
    const views = [{ node: machineNode(), volumes: "all", answer: hardware({}) }] as const;
    expect(surveyShares(settings, resources, views)).toMatchObject({
      shares: { sharedStorage: "survived", b: "survived" },
      refusals: [expect.stringContaining("as sharedStorage, got")],
    });
  });
});
