import { imageFindings, space } from "../../../cli/health/doctor/space";
import type { CheckContext } from "../../../cli/health/checks/check";
import { backupLines } from "../../../cli/deploy/preview/backups";
import { appsInState } from "../../../platform/apps/components/deployedApps";
import { completeAppsOf } from "../../../platform/apps/checks/appEntries";
import { type JsonObject, objectsAt, textAt } from "../../../base/json";
import { dataWarnings, volumeProblems } from "../../../platform/apps/deployed/changes";
import type { Settings } from "../../../config/sections/settings";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { exampleInput } from "../../support/examples";
import { recordStack } from "../../support/featureExamples";

const immich = { use: "immich", hostname: "photos.example.org" };
const [nas, films] = [
  { server: "192.168.1.5", path: "/tank" },
  { server: "192.168.1.6", path: "/films" },
];
const stack = (apps: readonly object[], more: object = {}) => ({
  ...exampleInput("one-vm"),
  backup: { bucket: "backups", endpoint: "https://s3.example.org" },
  sharedStorage: nas,
  shares: { films: { ...films, readOnly: true } },
  apps,
  ...more,
});

function settingsOf(sections: ReturnType<typeof stack>): Settings {
  const { settings, problems } = validate(sections, features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

async function objectsOf(sections: ReturnType<typeof stack>) {
  const { requests } = await recordStack(sections, features);
  const all = (kind: string): readonly JsonObject[] =>
    requests.filter(({ type }) => type.endsWith(`:${kind}`)).map(({ properties }) => properties);
  const pathOf = (claim: JsonObject): string =>
    textAt(
      all("PersistentVolume").find(
        (one) => textAt(one, "metadata", "name") === textAt(claim, "spec", "volumeName"),
      ),
      "spec",
      "nfs",
      "path",
    );
  const claims = all("PersistentVolumeClaim").map((claim) =>
    [
      textAt(claim, "metadata", "namespace"),
      pathOf(claim) || textAt(claim, "metadata", "name"),
      textAt(claim, "metadata", "annotations", "hybrid.cluster/backup"),
    ]
      .join(" ")
      .trim(),
  );
  const pod = all("Deployment").find((one) => textAt(one, "metadata", "name") === "immich");
  const [main] = objectsAt(pod, "spec", "template", "spec", "containers");
  return { claims: claims.sort(), mounts: objectsAt(main, "volumeMounts") };
}

const onShare = { ...immich, shared: { "/data": "photos", "/external": "films:2019" } };

it("replaces a ready-made volume by a directory with its backup, beside a read-only export", async () => {
  const { claims, mounts } = await objectsOf(stack([onShare]));
  expect(claims).toEqual([
    "immich /films",
    "immich /tank",
    "immich /tank/photos true",
    "immich cache application",
    "shares /tank true",
  ]);
  const shared = expect.stringMatching(/^shared-/) as string;
  expect(mounts).toEqual(
    expect.arrayContaining([
      { name: shared, mountPath: "/data", subPath: "photos" },
      { name: shared, mountPath: "/external", subPath: "2019", readOnly: true },
    ]),
  );
});

it("backs up an export with 'backup' once, outside the applications", async () => {
  const { claims } = await objectsOf(stack([onShare], { sharedStorage: { ...nas, backup: true } }));
  expect(claims.filter((one) => one.endsWith(" true"))).toEqual(["shares /tank true"]);
});

const postgres = (shared: string) => ({
  name: "db",
  image: "postgres:17.2",
  user: 999,
  shared: { "/var/lib/postgresql/data": shared },
});

it.each([
  [
    { ...immich, shared: { "/data": "film:x" } },
    /expected a name in hybrid:shares \(films\), got "film"/,
  ],
  [{ ...immich, shared: { "/data": "films:x" } }, /expected a writable share/],
  [{ ...immich, shared: { "/x": "films:../etc" } }, /expected a directory in the share/],
  [
    { use: "vaultwarden", hostname: "v.example.org", shared: { "/data": "v" } },
    /without a database/,
  ],
  [postgres("films:db"), /without a database/],
  [{ ...onShare, volumes: { "/data": 500 } }, /also a volume/],
])("refuses %j", (app, message) => {
  expect(validate(stack([app]), features).problems.map((one) => one.message)).toEqual([
    expect.stringMatching(message),
  ]);
});

it("has a finding for a database on the default share", () => {
  const { problems } = validate(stack([postgres("db")], { shares: undefined }), features);
  expect(problems).toMatchObject([{ finding: { name: "databases-are-not-on-shares" } }]);
});

it("replaces a deployed volume only after the confirmation", () => {
  const deployed = [
    {
      name: "immich",
      generatedSecrets: [],
      volumes: [{ name: "data", sizeGiB: 200, site: "home" as const }],
    },
  ];
  const problemsOf = (app: object) =>
    volumeProblems(deployed, completeAppsOf(settingsOf(stack([app]))));
  expect(JSON.stringify(problemsOf(onShare))).toContain("add 'copiedToShare: [/data]'");
  expect(problemsOf({ ...onShare, copiedToShare: ["/data"] })).toEqual([]);
  expect(problemsOf({ ...immich, shared: { "/new": "photos" } })).toEqual([]);
});

it.each([
  ["data", "It reads the shared directory instead"],
  ["import", "A new path starts empty"],
])("with copiedToShare, warns of the unused volume %s: %s", (name, text) => {
  const volumes = [{ name, sizeGiB: 200, site: "home" as const }];
  const settings = settingsOf(stack([{ ...onShare, copiedToShare: ["/data"] }]));
  const apps = completeAppsOf(settings).map(({ app }) => app);
  expect(dataWarnings([{ name: "immich", generatedSecrets: [], volumes }], apps).join()).toContain(
    text,
  );
});

it.each([
  [immich, undefined],
  [onShare, undefined],
  [{ ...onShare, skipBackup: ["/data", "/cache"] }, "/data"],
  [{ ...immich, shared: { "/data/upload": "photos" } }, undefined],
])("names the files of %j that lack the backup of their database", (app, path) => {
  const text = backupLines(settingsOf(stack([app]))).join("\n");
  expect(/database of immich has a backup, and its files in (\S+) have none/.exec(text)?.[1]).toBe(
    path,
  );
});

const stateWith = async (app: object) => {
  const { requests } = await recordStack(stack([app]), features);
  return appsInState(
    Object.fromEntries(
      requests.map(({ type, name, properties }) => [
        `hybrid:app:App$${type}::${name}`,
        { outputs: properties },
      ]),
    ),
  );
};

const sharing = (use: string, path: string) => ({
  use,
  hostname: "app.example.org",
  shared: { [path]: "files" },
});

it.each([
  ["/var/www/html/data", ["nextcloud /tank/files true", "nextcloud var-www-html application"]],
  ["/var/www/html", ["nextcloud /tank/files true"]],
])("gives a Nextcloud with a share at %s the claims %j", async (path, expected) => {
  const { claims } = await objectsOf(stack([sharing("nextcloud", path)]));
  expect(claims).toEqual(["nextcloud /tank", ...expected, "shares /tank true"]);
});

it.each([
  ["nextcloud", "/var/www/html", true],
  ["nextcloud", "/var/www/html/data", false],
  ["nextcloud", "/mnt/documents", false],
  ["jellyfin", "/cache", true],
  ["jellyfin", "/cache/films", true],
  ["jellyfin", "/cached", false],
  ["bazel-remote", "/data", false],
])("accepts %s with a share at %s, and warns: %s", (use, path, warns) => {
  const { problems, warnings } = validate(stack([sharing(use, path)]), features);
  expect(problems).toEqual([]);
  expect(warnings.some(({ message }) => message.startsWith(`${path} is unsafe`))).toBe(warns);
});

it.each(["documents", "database", "apps/photos"])(
  "refuses a share that Nextcloud serves at /%s, and renders it in a repair",
  (directory) => {
    const input = stack([sharing("nextcloud", `/var/www/html/${directory}`)]);
    expect(validate(input, features).problems).toMatchObject([
      { path: "apps[0].shared", finding: { name: "shares-are-not-served" } },
    ]);
    expect(validate(input, features, { goesOn: true }).problems).toEqual([]);
  },
);

it.each([
  ["nextcloud", "/var/www/html/data", "hides the files"],
  ["jellyfin", "/cache/films", "would delete the files"],
])("adds to a deployed %s a share at %s only after the confirmation", async (use, path, text) => {
  const app = sharing(use, path);
  const entries = (more = {}) => completeAppsOf(settingsOf(stack([{ ...app, ...more }])));
  const without = await stateWith({ ...app, shared: {} });
  expect(volumeProblems(without, entries())[0]?.message).toContain(text);
  expect(volumeProblems(without, entries({ copiedToShare: [path] }))).toEqual([]);
  expect(volumeProblems(await stateWith(app), entries(), settingsOf(stack([app])))).toEqual([]);
  expect(volumeProblems([], entries())).toEqual([]);
});

it.each([
  ["cache", "films"],
  ["films:a", "a"],
])("refuses to change a cleaned share from %s to %s", async (before, after) => {
  const app = (directory: string) => ({ use: "jellyfin", shared: { "/cache/a": directory } });
  const settings = settingsOf(stack([app(after)]));
  const [problem] = volumeProblems(
    await stateWith(app(before)),
    completeAppsOf(settings),
    settings,
  );
  expect(problem?.message).toContain("would delete the files");
});

it("also asks for a copy if a cleaned share replaces a deployed volume", async () => {
  const app = sharing("jellyfin", "/cache");
  const before = await stateWith({ ...app, shared: {} });
  const problems = volumeProblems(before, completeAppsOf(settingsOf(stack([app]))));
  expect(problems.map(({ message }) => message)).toEqual([
    expect.stringContaining("would delete the files"),
    expect.stringContaining("whose files would not follow"),
  ]);
});

it("does not guard a read-only export in a directory that the program cleans", () => {
  const cleaned = (directory: string) =>
    completeAppsOf(settingsOf(stack([{ use: "jellyfin", shared: { "/cache/a": directory } }])))[0]
      ?.app.cleanedShares;
  expect([cleaned("films:."), cleaned("films")]).toEqual([undefined, { "/cache/a": ["/cache/a"] }]);
});

describe("the check of the space", () => {
  const outcomeOf = async (freeGiB: number, usedGiB: number, volid: string) => {
    const proxmox = {
      datastores: () =>
        Promise.resolve([
          { storage: "local-zfs", active: true, avail: freeGiB * 2 ** 30, used: usedGiB * 2 ** 30 },
        ]),
      disks: () => Promise.resolve([{ volid, size: 600 * 2 ** 30 }]),
    };
    const settings = settingsOf(stack([{ ...immich, volumes: { "/data": 600 } }]));
    const [finding] = await space.run({ settings, proxmox } as unknown as CheckContext);
    return finding?.outcome;
  };

  it.each([
    [900, 0, "local-zfs:vm-9999-pvc-1", "ok"],
    [400, 10, "local-zfs:vm-9999-pvc-1", "warning"],
    [400, 500, "local-zfs:vm-9999-pvc-1", "ok"],
    [400, 500, "local-zfs:vm-5-disk-0", "warning"],
  ])("with %i GiB free and %i used by %s is %s", async (free, used, volid, outcome) => {
    expect(await outcomeOf(free, used, volid)).toBe(outcome);
  });

  it("warns of images that do not fit the system disk", () => {
    const settings = settingsOf(stack([immich, { use: "paperless", hostname: "p.example.org" }]));
    const small = settings.nodes.map((node) => ({ ...node, systemDiskGiB: 34, localPathGiB: 20 }));
    expect(imageFindings(settings)).toEqual([]);
    expect(imageFindings({ ...settings, nodes: small })).toMatchObject([{ outcome: "warning" }]);
  });
});
