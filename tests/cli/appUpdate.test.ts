import { nextVersion } from "../../cli/commands/app/update/nextVersion";
import { outdatedReport } from "../../cli/commands/outdated/report";
import { lookUp } from "../../cli/deploy/versions/lookUp";
import { pinsOf } from "../../cli/deploy/versions/pins";
import { withValues } from "../../cli/stack/project/stackEdit";
import { imageNameOf } from "../../platform/apps/images/imageName";
import { resolveApps } from "../../platform/apps/model/resolve";
import type { AppSettings } from "../../platform/apps/section";

/* The drill `app-update` runs the whole command. */

/** By tag or digest. Others were built on day 1,000, and each tag has the digest `moved`. */
type Builds = Readonly<
  Record<string, { day?: number; version?: string; isDatabase?: true } | "missing">
>;
const pinned = `sha256:${"a".repeat(64)}`;
const moved = `sha256:${"b".repeat(64)}`;

async function find(entry: object, list: string, builds: Builds = {}) {
  const [app] = resolveApps({ apps: [{ name: "one", ...entry }] as AppSettings[] });
  const pin = app && pinsOf(app).at(-1);
  if (!app || !pin) throw new Error("no pin");
  const [result] = await lookUp([pin], {
    contact: () => Promise.resolve(),
    tags: () => Promise.resolve(list.split(" ")),
    build: (image) => {
      const build = builds[imageNameOf(image).version] ?? {};
      if (build === "missing") return Promise.reject(new Error("it returned the status 404"));
      const { day = 1_000, ...rest } = build;
      return Promise.resolve({ digest: moved, time: day * 86_400_000, version: "", ...rest });
    },
  });
  if (!result) throw new Error("no result");
  return { app, pin, result };
}

async function next(
  entry: object,
  list: string,
  isNamed = false,
  deployed?: string,
  builds?: Builds,
) {
  const { image = "", reason = "" } = nextVersion(
    await find(entry, list, builds),
    isNamed,
    deployed,
  );
  return [image.replace(/^[^:]*:/, ""), reason];
}

const own = (image: string) => ({ image });
const beside = (image: string) => ({ image: "me/web:1", containers: [{ name: "db", image }] });
const gitlab = (version: string) => ({ use: "gitlab", hostname: "git.example.org", version });
const ce = (list: string): string => list.replaceAll(/\S+/g, "$&-ce.0");

it.each([
  [own("me/web:1.0.0"), "1.0.1 1.2.0", false, "1.2.0", /^$/],
  [own("me/web:1.0.0"), "1.2.0 2.0.0", false, "1.2.0", /2.0.0 is a new major.*app update one/],
  [own("me/web:1.2.0"), "2.0.0", false, "", /new major/],
  [own("me/web:1.0.0"), "1.2.0 2.0.0", true, "1.2.0", /new major/],
  [own("me/web:1.2.0"), "2.0.0 2.1.0 3.0.0", true, "2.1.0", /3.0.0 is a new major/],
  [own("me/web:2026.12.1"), "2026.12.2 2027.1.0", false, "2027.1.0", /^$/],
  [own("me/web:stable"), "1.0.0", true, "", /no version/],
  [own(`me/web:latest@${pinned}`), "", false, "", /can be a new major.*app update one/],
  [own(`me/web:latest@${pinned}`), "", true, `latest@${moved}`, /^$/],
  [own(`me/web:latest@${moved}`), "", true, "", /^$/],
  [own(`me/web:2@${pinned}`), "2 2.1", true, `2@${moved}`, /^$/],
  [own(`me/web:sha-12ab34c@${moved}`), "", true, "", /no version/],
  [own(`me/web@${pinned}`), "", true, "", /no version/],
  [beside(`postgres:latest@${pinned}`), "", true, "", /database server/],
  [beside(`postgres:17@${pinned}`), "17", true, "", /database server/],
  [own(`nextcloud:stable@${pinned}`), "", true, "", /required stop/],
  [beside("postgres:alpine3.21"), "alpine3.24", true, "", /no version/],
  [own("rabbitmq:4.0.4"), "4.0.9 4.1.8 4.3.5", true, "4.0.9", /database server/],
  [own("gitlab/gitlab-ee:19.3.0-ee.0"), "19.5.10-ee.0 19.6.3-ee.0", true, "19.5.10-ee.0", /stops/],
  [own("nextcloud:33"), "34 35 35.0", true, "34", /stops/],
  [own("me/web:amd64-1.2.0"), "amd64-2.0.0", false, "", /new major/],
  [own(`me/web:1.0.0@sha256:${"a".repeat(64)}`), "1.0.1", true, "", /digest/],
  [{ ...own("me/web:1.0.0"), stopped: true }, "1.0.1", false, "", /stopped/],
  [own("postgres:16.4"), "16.9 17.2", true, "16.9", /database server/],
  [beside("postgres:16.9-alpine"), "17.2-alpine", true, "", /database server/],
  [beside("mariadb:11.4.3"), "11.4.9 11.8.2", true, "11.4.9", /database server/],
  [beside("mysql:8.0"), "8.4 9.1", true, "", /database server/],
  [beside("mongo:7.0.1"), "7.0.2 8.0.0", true, "7.0.2", /database server/],
  [
    beside("mcr.microsoft.com/mssql/server:2019-latest"),
    "2025-latest",
    false,
    "",
    /database server/,
  ],
  [beside("redis/redis-stack-server:6.2.6"), "7.4.0", true, "", /database server/],
  [gitlab("19.3.0"), ce("19.4.2 19.5.9 19.5.10 19.6.3"), false, ce("19.5.10"), /required stops/],
  [gitlab("19.5.9"), ce("19.5.10 19.6.3"), false, ce("19.5.10"), /required stops/],
  [gitlab("19.5.10"), ce("19.6.3 19.7.1"), false, ce("19.7.1"), /^$/],
  [gitlab("19.11.2"), ce("20.0.1 20.0.4 20.3.0"), true, ce("20.0.4"), /required stops/],
  [gitlab("19.3.0"), ce("19.6.3"), true, "", /required stops/],
])("takes %j among %s, named: %s, to '%s'", async (entry, tags, isNamed, tag, reason) => {
  expect(await next(entry, tags, isNamed)).toEqual([tag, expect.stringMatching(reason)]);
});

it.each<[string, string, Builds, string, RegExp]>([
  [
    "5.2.3",
    "14.3.8 14.3.9 20.04.1",
    { "14.3.9": { day: 1 }, "20.04.1": { day: 1 } },
    "",
    /built earlier/,
  ],
  ["4.6.7", "5.2.3 14.3.9", { "14.3.9": { day: 1 } }, "5.2.3", /^$/],
  ["5.2.3", "5.2.4 5.14.0", { "5.14.0": { day: 1 } }, "5.2.4", /^$/],
  ["1.9.9", "2.0.0", { "2.0.0": { day: 990 } }, "2.0.0", /^$/],
  ["1.9.9", "2.0.0", { "2.0.0": "missing" }, "", /may be an older release/],
  ["1.9.9", "2.0.0", { "2.0.0": { day: Number.NaN } }, "", /may be an older release/],
  [`latest@${pinned}`, "", { latest: { day: 999 } }, "", /older image/],
  [
    `latest@${pinned}`,
    "",
    { latest: { day: 1_001, version: "1.9.9" }, [pinned]: { version: "2.0.0" } },
    "",
    /older image/,
  ],
  [`latest@${pinned}`, "", { [pinned]: "missing" }, "", /may be an older release/],
])(
  "takes no older release after %s, among '%s' with %j",
  async (from, tags, builds, tag, reason) => {
    expect(await next(own(`me/web:${from}`), tags, true, undefined, builds)).toEqual([
      tag,
      expect.stringMatching(reason),
    ]);
  },
);

it.each([
  ["1.0.0-bullseye", "1.0.0-bullseye 1.1.0-trixie", "1.1.0-trixie may be newer"],
  ["9.9.8", "9.9.8 2025.1.1", "2025.1.1 may be newer"],
  ["2.0.0-rc1", "2.0.0-rc1 2.0.0-rc2", "2.0.0-rc2 may be newer"],
  ["17-3.5", "17-3.5 17-3.6", "17-3.6 may be newer"],
  ["2026.8.1-d226b78", "2026.8.1-d226b78 2026.8.1-a1b2c3d", "2026.8.1-a1b2c3d may be newer"],
  ["1.31", "1.31 1.31.3 1.31.4", "moves. Fix: write a release, such as 1.31.4"],
  ["pg18", "pg18 0.8.1-pg18", "moves. Fix: write a release, such as 0.8.1-pg18"],
  ["v1.31.4-k3s1", "v1.31.4-k3s1 v1.31.4-k3s2", "v1.31.4-k3s2 may be newer"],
  ["12.0.0", "12.0.0 12.0.0-security-01", "12.0.0-security-01 may be newer"],
  ["1.0.0", "", "does not list the tag"],
])("does not call %s current among '%s'", async (tag, tags, reason) => {
  expect((await find(own(`me/web:${tag}`), tags)).result).toMatchObject({
    state: "unordered",
    reason: expect.stringContaining(reason) as string,
  });
});

it.each([
  [
    own("mongo:8.0.4"),
    "8.0.29 8.3.8",
    /^Newer versions\n.* → 8.0.29 .*\n\nNew major.*\n.* → 8.3.8 /,
  ],
  [
    own("me/web:2024.8.3"),
    "2024.10.5 2025.10.1",
    /^Newer versions\n.* → 2025.10.1 .*\n\nTo update/,
  ],
  [gitlab("19.3.0"), ce("19.5.10 19.6.3"), /19.3.0 → 19.5.10, then 19.6.3/],
])("lists for %j the step that an update takes", async (entry, tags, text) => {
  expect(outdatedReport([(await find(entry, tags)).result])).toMatch(text);
});

it.each([
  [`latest@${pinned}`, pinned, "latest"],
  ["16.1", "16.1", "17.0"],
])(
  "keeps the database server me/store:%s, which only its image reveals",
  async (tag, key, tags) => {
    const builds = { [key]: { isDatabase: true } } as const;
    expect(await next(own(`me/store:${tag}`), tags, true, undefined, builds)).toEqual([
      "",
      expect.stringContaining("database server"),
    ]);
  },
);

it("takes the new digest of a tag that has a later major version, by name only", async () => {
  const entry = own(`me/web:1@${pinned}`);
  const steps = [await next(entry, "1 2", true), await next(entry, "1 2")];
  expect(steps.map(([image]) => image)).toEqual([`1@${moved}`, ""]);
  expect((await find(entry, "1 2")).result).toMatchObject({ majors: ["2"], digest: moved });
});

it("does not call a version current that is not deployed", async () => {
  const [, reason] = await next(own("me/web:1.1.0"), "1.1.0", false, "me/web:1.0.0");
  expect(reason).toContain("1.0.0 is deployed");
});

it("does not go on from a version that is not deployed", async () => {
  expect(await next(own("me/web:1.1.0"), "1.2.0", true, "me/web:1.0.0")).toEqual([
    "",
    "the stack file has 1.1.0, and 1.0.0 is deployed. Fix: run hybrid up, or write 1.0.0 again",
  ]);
});

describe("the edit of the stack file", () => {
  const file = (apps: string): string => `# Ours\nconfig:\n  hybrid:apps:\n${apps}\n  # The end\n`;
  const [version, image] = [
    [["apps", 0, "version"], "1.30"],
    [["apps", 0, "image"], "me/web:2"],
  ] as const;

  it.each([
    ["  - {use: gitea} # Git", version, '  - {use: gitea, version: "1.30"} # Git'],
    [
      "  - use: gitea # Git\n    site: vps",
      version,
      '  - use: gitea # Git\n    version: "1.30"\n    site: vps',
    ],
    ["    -   version: 1.2.3   # old", version, '    -   version: "1.30"   # old'],
    ["  - { version: '1.29' }", version, "  - { version: '1.30' }"],
    ["  - image: me/web:1 # ours", image, "  - image: me/web:2 # ours"],
  ])("changes only the value in %j", (before, value, after) => {
    expect(withValues(file(before), [value])).toBe(file(after));
    const windows = (text: string): string => file(text).replaceAll("\n", "\r\n");
    expect(withValues(windows(before), [value])).toBe(windows(after));
  });

  it("changes a shared value only for all that share it", () => {
    const shared = file("  - image: &web me/web:1\n  - image: *web");
    expect(withValues(shared, [image])).toBeUndefined();
    expect(withValues(shared, [image, [["apps", 1, "image"], "me/web:2"]])).toBe(
      shared.replace(":1", ":2"),
    );
  });
});
