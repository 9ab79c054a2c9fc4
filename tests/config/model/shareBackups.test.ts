import { backupLines, firstUploadLines } from "../../../cli/deploy/preview/backups";
import type { PreviewEvents } from "../../../cli/deploy/preview/events";
import { objectsAt, textAt } from "../../../base/json";
import { restoreVariable } from "../../../config/run/restoreRun";
import { placeOf } from "../../../config/model/storage/shares";
import { savedExportsOf } from "../../../platform/backups/model/shareBackups";
import { savedClaimName } from "../../../config/model/storage/sharedVolume";
import { isSkippedBy, skipAnnotation } from "../../../platform/backups/model/skipPatterns";
import type { Settings } from "../../../config/sections/settings";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { packViolations } from "../../features/packViolations";
import { exampleInput } from "../../support/examples";
import { recordStack, type Sections, stackMocks } from "../../support/featureExamples";

const nas = { server: "192.168.1.5", path: "/tank" };
const backup = { bucket: "backups", endpoint: "https://s3.example.org" };
const files = (directory: string) => ({
  name: "files",
  image: "ghcr.io/me/files:1.0.0",
  user: 1_000,
  shared: { "/srv": directory },
});
const jellyfin = (shared?: object) => ({
  use: "jellyfin",
  hostname: "tv.example.org",
  ...(shared && { shared }),
});
const immich = (directory: string) => ({
  use: "immich",
  hostname: "photos.example.org",
  shared: { "/data": directory },
});
const stack = (apps: readonly object[], more: Sections = {}): Sections => ({
  ...exampleInput("machine"),
  backup,
  sharedStorage: nas,
  apps,
  ...more,
});

function settingsOf(sections: Sections): Settings {
  const { settings, problems } = validate(sections, features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

const withShare = (keys: object): Sections => ({ sharedStorage: { ...nas, ...keys } });

it.each<[string, readonly object[], Sections, string | undefined]>([
  ["the only data of an application", [files("documents")], {}, ""],
  ["a share that only charts use", [], {}, ""],
  ["a directory 'media' without a media application", [files("media")], {}, ""],
  ["the ready-made media directory", [jellyfin(), files("media/films")], {}, "/media"],
  ["a library elsewhere", [jellyfin({ "/media/films": "./films/" })], {}, "/films"],
  [
    "photos that another application writes",
    [jellyfin({ "/media/photos": "photos" }), files("photos/phone")],
    {},
    "",
  ],
  ["a directory of Jellyfin outside /media", [jellyfin({ "/backups": "tv" })], {}, ""],
  ["a library that is the whole share", [jellyfin({ "/media": "." })], {}, undefined],
  [
    "documents in such a library",
    [jellyfin({ "/media": "." }), files("home/documents")],
    {},
    "/*\n!/home",
  ],
  ["a directory with a backup of its own", [immich("photos")], {}, "/photos"],
  ["a share that replaces a volume", [immich("."), files("documents")], {}, undefined],
  ["a cache", [jellyfin({ "/cache": "cache" })], {}, "/cache"],
  ["backup: true", [jellyfin()], withShare({ backup: true }), ""],
  ["backup: false", [files("documents")], withShare({ backup: false }), undefined],
])("decides what the backup leaves out for %s", (_, apps, more, skips) => {
  expect(savedExportsOf(settingsOf(stack(apps, more)))[0]?.skips).toBe(skips);
});

it("backs up a read-only share only if it opts in", () => {
  const shares = {
    films: { ...nas, path: "/films", readOnly: true },
    archive: { ...nas, path: "/archive", readOnly: true, backup: true },
    photos: { node: "home-0" },
  };
  expect(savedExportsOf(settingsOf(stack([], { shares }))).map(placeOf)).toEqual([
    "192.168.1.5:/tank",
    "photos",
    "192.168.1.5:/archive",
  ]);
});

it("reads its own patterns", () => {
  const skipped = ["home/a", "home/cache", "homes"].filter((directory) =>
    isSkippedBy("/*\n!/home\n/home/cache", directory),
  );
  expect(skipped).toEqual(["home/cache", "homes"]);
});

it("names the share, its library and the start of its first upload in the plan", () => {
  const settings = settingsOf(stack([jellyfin(), files("documents")]));
  const [saved, unsaved] = backupLines(settings).join("\n").split("not backed up:");
  expect(saved).toContain("export 192.168.1.5:/tank");
  expect(unsaved).toContain("media library 192.168.1.5:/tank/media");
  const after = { metadata: { name: savedClaimName(nas), namespace: "shares" } };
  const linesFor = (operation: string): readonly string[] => {
    const changes = [{ kind: "PersistentVolumeClaim", operation, after }];
    return firstUploadLines(settings, { changes, warnings: [] } as unknown as PreviewEvents);
  };
  expect(linesFor("create")).toEqual([
    expect.stringMatching(/first upload begins at the next 0\d:\d\d UTC/),
  ]);
  expect(linesFor("update")).toEqual([]);
});

describe("the objects", () => {
  const shares = { films: { ...nas, path: "/films", readOnly: true } };
  const reader = { ...files("."), name: "reader", shared: { "/films": "films:." } };
  const nightly = { ...files("exports"), name: "nightly", schedule: "0 1 * * *" };
  const sections = stack([jellyfin(), files("documents"), reader, nightly], { shares });
  afterEach(() => jest.restoreAllMocks());

  async function render(state = {}) {
    const mocks = await stackMocks();
    const call: typeof mocks.call = (args) =>
      args.token.endsWith("readStackResourceOutputs")
        ? { outputs: state }
        : (mocks.call?.(args) ?? {});
    const { requests } = await recordStack(
      sections,
      features,
      undefined,
      {},
      Promise.resolve({ ...mocks, call }),
    );
    const find = (kind: string, namespace: string, name: string) =>
      requests.find(
        ({ properties: object }) =>
          object["kind"] === kind &&
          textAt(object, "metadata", "namespace") === namespace &&
          textAt(object, "metadata", "name") === name,
      );
    const waitsFor = (kind: string, app: string, name: string): readonly string[] =>
      (find(kind, app, name)?.dependsOn ?? [])
        .filter((id) => id.endsWith("share-check"))
        .map((id) => id.replace(/.*:(\w+)::.*/, "$1"));
    const checks = requests
      .filter(({ name }) => name.endsWith("-files-share-check"))
      .map(({ properties }) => textAt(properties, "kind"))
      .map((kind) => [kind, waitsFor(kind, "files", "share-check")]);
    return { requests, find, waitsFor, checks };
  }

  it("mark a share, then list it, and then start the pods that check it", async () => {
    const { requests, find, waitsFor, checks } = await render();
    expect(checks).toEqual([
      ["Job", []],
      ["ConfigMap", []],
    ]);
    expect(waitsFor("Deployment", "files", "files").toSorted()).toEqual(["ConfigMap", "Job"]);
    expect(waitsFor("CronJob", "nightly", "nightly").toSorted()).toEqual(["ConfigMap", "Job"]);
    const stepsOf = (app: string): readonly string[] =>
      objectsAt(
        find("Deployment", app, app)?.properties,
        "spec",
        "template",
        "spec",
        "initContainers",
      ).map((step) => textAt(step, "name"));
    expect([stepsOf("files"), stepsOf("reader")]).toEqual([[`check-${savedClaimName(nas)}`], []]);
    const claim = find("PersistentVolumeClaim", "shares", savedClaimName(nas));
    expect(textAt(claim?.properties, "metadata", "annotations", skipAnnotation)).toBe("/media");
    expect(await packViolations(sections, requests)).toEqual([]);
  });

  it.each<[string, Record<string, string>, boolean]>([
    ["is the first", {}, false],
    ["follows another", { nightly: "in use" }, true],
    ["was deployed with another", { nightly: "in use", files: "in use" }, false],
    ["has followed one that is now removed", { files: "joined" }, true],
  ])(
    "tell the Job of an application that %s whether the share was in use",
    async (_, lists, joins) => {
      const state = Object.entries(lists).map(([namespace, sharedStorage]) => {
        const outputs = { metadata: { namespace, name: "share-check" }, data: { sharedStorage } };
        return [namespace, { type: "kubernetes:core/v1:ConfigMap", outputs }] as const;
      });
      const { find } = await render(Object.fromEntries(state));
      const job = find("Job", "files", "share-check")?.properties;
      const [step] = objectsAt(job, "spec", "template", "spec", "containers");
      expect(objectsAt(step, "env")).toContainEqual({ name: "JOINS", value: String(joins) });
      expect(find("ConfigMap", "files", "share-check")?.properties["data"]).toEqual({
        sharedStorage: joins ? "joined" : "in use",
      });
    },
  );

  it("list a share first in a restore, so that the Job marks no empty one", async () => {
    jest.replaceProperty(process, "env", { ...process.env, [restoreVariable]: "true" });
    expect((await render()).checks).toEqual([
      ["ConfigMap", []],
      ["Job", []],
    ]);
  });
});
