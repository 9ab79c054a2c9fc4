import { backupLines } from "../../../../cli/deploy/preview/backups";
import { movedShareWarnings } from "../../../../components/hybridCluster/services/shareLinks";
import { nodeDocuments } from "../../../../components/talosNode/machineConfig/machineDocuments";
import { failureImpactSummary } from "../../../../config/model/cluster/failureImpact";
import { restoreVariable } from "../../../../config/run/restoreRun";
import { completeAppsOf } from "../../../../platform/apps/checks/appEntries";
import { appsIn } from "../../../../platform/apps/model/resolved";
import { machineSharesOf } from "../../../../config/model/storage/shares";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { volumeProblems } from "../../../../platform/apps/deployed/changes";
import { clusterMtu } from "../../../../config/model/network/mtuChain";
import type { Settings } from "../../../../config/sections/settings";
import type { AnyShare } from "../../../../config/sections/sharedStorage";
import { savedClaimName, sharedClaimName } from "../../../../config/model/storage/sharedVolume";
import { validate } from "../../../../platform/settings/validate";
import { features } from "../../../../platform/features";
import { packViolations } from "../../../features/packViolations";
import { exampleInput } from "../../../support/examples";
import { recordStack, type Sections } from "../../../support/featureExamples";

const example = exampleInput("machine");
const [first = {}] = example["nodes"] as Sections[];
const disk = { wwid: "eui.0000000000000002", sizeGiB: 476 };
const worker = (machine: object) => ({
  name: "home-1",
  site: "home",
  role: "worker",
  address: "192.168.1.11",
  cores: 4,
  memoryMiB: 15_700,
  machine: { mac: "02:00:00:00:00:02", disk, ...machine },
});
const twoMachines = { nodes: [first, worker({ volumesGiB: 350 })] };
const { machine: _, ...ofWorker } = worker({});
const vm = { ...ofWorker, name: "vm-0", vmId: 200 };
const withVm = { sites: exampleInput("one-vm")["sites"], nodes: [first, vm] };

const filesystem = "00000000-0000-4000-8000-000000000001";
const otherDisk = "00000000-0000-4000-8000-000000000002";
const [directory, onDisk] = [{ node: "home-0" }, { node: "home-0", filesystem }];
const backup = { bucket: "backups", endpoint: "https://s3.example.org" };
const reader = { name: "reader", image: "ghcr.io/me/reader:1.0.0", user: 1_000 };
const immich = { use: "immich", hostname: "photos.example.org" };

const checked = (own: Sections) => validate({ ...example, ...own }, features);

function settingsOf(own: Sections): Settings {
  const { settings, problems } = checked(own);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

it.each<[string, Sections, RegExp]>([
  [
    "media without a share",
    { apps: [{ use: "radarr", hostname: "films.example.org" }] },
    /^apps\[0].shared: .* add hybrid:sharedStorage: \{node: home-0}/,
  ],
  ["an empty share", { sharedStorage: {} }, /^sharedStorage.node: is missing.*node home-0$/],
  ["a disk without a node", { shares: { a: { filesystem } } }, /^shares.a.node: is missing/],
  [
    "a server without a path",
    { shares: { a: { server: "nas.lan" } } },
    /^shares.a.path: is missing/,
  ],
  ["both kinds", { sharedStorage: { ...directory, path: "/a" } }, /^sharedStorage.path: .* rm /],
  [
    "a UUID that would end its selector",
    { shares: { a: { ...directory, filesystem: '" || "' } } },
    /^shares.a.filesystem: .*UUID/,
  ],
  [
    "an unknown node",
    { sharedStorage: { node: "pc" }, apps: [{ use: "radarr", hostname: "films.example.org" }] },
    /^sharedStorage.node: .*"pc", which is not in hybrid:nodes.*node home-0$/,
  ],
  ["a VM", { ...withVm, shares: { a: { node: "vm-0" } } }, /^shares.a.node: .* is a VM/],
  [
    "a machine without volumes",
    { nodes: [first, worker({})], shares: { a: { node: "home-1", filesystem } } },
    /^shares.a.node: .* has no partition for volumes/,
  ],
  [
    "one disk in two shares",
    { sharedStorage: onDisk, shares: { a: onDisk } },
    /^shares.a.filesystem: .* hybrid:sharedStorage has too/,
  ],
  [
    "an application on another node",
    {
      ...twoMachines,
      sharedStorage: directory,
      apps: [{ ...reader, node: "home-1", volumes: { "/data": 1 }, shared: { "/a": "a" } }],
    },
    /^apps\[0].node: expected home-0, which has its share, got home-1.* remove 'node'/,
  ],
  [
    "shares of two machines in one application",
    {
      ...twoMachines,
      shares: { a: directory, b: { node: "home-1" } },
      apps: [{ ...reader, shared: { "/a": "a:.", "/b": "b:." } }],
    },
    /^apps\[0].shared: expected shares of one machine, got shares of home-0 and home-1/,
  ],
  [
    "a database",
    {
      sharedStorage: directory,
      apps: [{ use: "vaultwarden", hostname: "v.example.org", shared: { "/data": "v" } }],
    },
    /^apps\[0].shared: .* consistent copy/,
  ],
])("refuses %s", (_title, own, expected) => {
  const lines = checked(own).problems.map(({ path, message, fix }) => `${path}: ${message} ${fix}`);
  expect(lines).toEqual([expect.stringMatching(expected)]);
});

it("refuses a VPS as the node of a share", () => {
  const { problems } = validate({ ...exampleInput("vps"), sharedStorage: { node: "vps-0" } });
  expect(problems.map(({ message }) => message)).toEqual([expect.stringMatching(/is a VPS$/)]);
});

it("runs an application and keeps its volumes on the node of its share, and it fails with that node", () => {
  const shared = { "/a": "a" };
  const settings = settingsOf({
    ...twoMachines,
    sharedStorage: { node: "home-1" },
    apps: [
      { ...reader, shared },
      { ...reader, name: "writer", shared, volumes: { "/data": 1 } },
    ],
  });
  expect(appsIn(settings).map(({ node, volumesOn }) => [node, volumesOn])).toEqual([
    ["home-1", undefined],
    ["home-1", "home-1"],
  ]);
  const impact = failureImpactSummary(settings, appsIn(settings));
  expect(impact["home-1"]).toContain("on it: reader, writer");
  expect(impact["home-0"]).not.toContain("reader");
});

it("mounts a disk only on its node, by its UUID, and changes nothing else in a machine config", () => {
  const documentsOf = (own: Sections) => {
    const settings = settingsOf({ ...twoMachines, ...own });
    return settings.nodes.map((node) => nodeDocuments(settings, node, clusterMtu(settings.sites)));
  };
  const [before = [], other] = documentsOf({});
  const document = {
    apiVersion: "v1alpha1",
    kind: "ExistingVolumeConfig",
    name: `disk-${filesystem}`,
    discovery: { volumeSelector: { match: `volume.uuid == "${filesystem}"` } },
  };
  const readOnly = { ...onDisk, readOnly: true };
  expect(documentsOf({ sharedStorage: directory, shares: { a: readOnly } })).toEqual([
    [...before, { ...document, mount: { readOnly: true } }],
    other,
  ]);
  expect(documentsOf({ backup, shares: { a: { ...readOnly, backup: true } } })[0]).toContainEqual(
    document,
  );
});

describe("the objects", () => {
  const media = ["jellyfin", "radarr", "sonarr", "bazarr", "qbittorrent"];
  const sectionsWith = (share: object): Sections => ({
    ...example,
    gitops: { url: "https://git.example.org/me/cluster.git" },
    backup,
    sharedStorage: { ...share, backup: true },
    shares: { photos: directory },
    apps: [
      ...media.map((use) => ({
        use,

        egress: "internet",
      })),
      { ...immich, shared: { "/data": "photos:immich" } },
    ],
  });

  async function render(share: object) {
    const { requests } = await recordStack(sectionsWith(share), features);
    const all = (kind: string): readonly JsonObject[] =>
      requests
        .map(({ properties }) => properties)
        .filter((one) => one["kind"] === kind)
        .filter((one) =>
          kind === "DaemonSet"
            ? textAt(one, "metadata", "name").startsWith("share")
            : textAt(one, "spec", "storageClassName") === "shared",
        );
    const saved = all("PersistentVolumeClaim").filter(
      (one) => textAt(one, "metadata", "annotations", "hybrid.cluster/backup") === "true",
    );
    return { requests, saved, volumes: all("PersistentVolume"), linkers: all("DaemonSet") };
  }

  let objects: Awaited<ReturnType<typeof render>>;
  beforeAll(async () => {
    objects = await render(onDisk);
  });

  it("pass the pack, which refuses the same paths of the node in the owner's pod", async () => {
    const { requests } = objects;
    expect(await packViolations(sectionsWith(onDisk), requests)).toEqual([]);
    const own = requests
      .filter(({ name }) => name.endsWith("-share-photos"))
      .map((one) => ({
        ...one,
        ...(one.options && { options: { ...one.options, parent: "::" } }),
      }));
    expect(JSON.stringify(await packViolations(sectionsWith(onDisk), own))).toContain(
      "mounts /var/mnt of its node",
    );
  });

  it("reach each share only through a link that its pod sets, and on its node", () => {
    const links = objects.linkers
      .flatMap((one) => objectsAt(one, "spec", "template", "spec", "containers"))
      .flatMap(({ args }) => (args as string[]).slice(2));
    expect(objects.volumes.length).toBeGreaterThan(media.length);
    for (const volume of objects.volumes) {
      const { hostPath, nodeAffinity } = objectAt(volume, "spec");
      expect(links).toContain(textAt(hostPath, "path"));
      expect(textAt(hostPath, "type")).toBe("Directory");
      expect(JSON.stringify(nodeAffinity)).toContain('["home-0"]');
    }
  });

  it("keep the names of the backups and Git's volumes for another disk, and replace the saved claim", async () => {
    const next = await render({ ...onDisk, filesystem: otherDisk });
    const [before, after] = [objects, next].map(({ saved, volumes }) => ({
      claims: saved.map((one) => objectAt(one, "metadata")),
      ofGit: volumes.filter((one) => textAt(one, "metadata", "name").startsWith("gitops-")),
      specs: saved.map((one) => objectAt(one, "spec")),
      volumes: volumes
        .map((one) => textAt(one, "metadata", "name"))
        .filter((name) => name.startsWith("shares-")),
    }));
    expect(
      before?.claims.map((one) => textAt(one, "annotations", "hybrid.cluster/directory")).sort(),
    ).toEqual([".", ".", "immich"]);
    expect(before?.ofGit).not.toEqual([]);
    expect([after?.claims, after?.ofGit]).toEqual([before?.claims, before?.ofGit]);
    // The API server rejects the preview of a claim with another spec.
    expect(after?.specs).toEqual(before?.specs);
    expect(after?.volumes.filter((name) => !before?.volumes.includes(name))).toHaveLength(1);
  });

  it("tell a later deployment that a share has moved, which leads to the restore", () => {
    const state = Object.fromEntries(objects.linkers.map((outputs, index) => [index, { outputs }]));
    const warningsOf = (sharedStorage: AnyShare, photos: AnyShare) =>
      movedShareWarnings(state, { sharedStorage, shares: { photos, added: directory } });
    expect(warningsOf(onDisk, directory)).toEqual([]);
    expect(warningsOf({ ...onDisk, filesystem: otherDisk }, { node: "home-1" })).toEqual([
      expect.stringMatching(/^hybrid:sharedStorage gets another disk.*hybrid restore/),
      expect.stringMatching(/^hybrid:shares.photos /),
    ]);
  });

  it("are named in the list of backups", () => {
    expect(backupLines(settingsOf(sectionsWith(onDisk))).join("\n")).toContain(
      "share sharedStorage",
    );
  });
});

it("names the backups by the share alone, and keeps the names of NFS claims", () => {
  const places = [directory, onDisk, { node: "home-1", filesystem }];
  const named = (name: string) => places.map((one) => ({ ...one, name }));
  expect(new Set([...named("a"), ...named("b"), ...places].map(savedClaimName)).size).toBe(3);
  expect(new Set([...named("a"), ...places].map(sharedClaimName)).size).toBe(6);
  const nfs = { server: "10.2.0.2", path: "/tank/shared" };
  expect([savedClaimName(nfs), sharedClaimName(nfs)]).toEqual([
    "shared-35f61459",
    "shared-35f61459",
  ]);
});

describe("another disk for a deployed share", () => {
  const apps = [{ use: "jellyfin", hostname: "tv.example.org", shared: { "/cache/a": "a" } }];
  const [before, after] = [filesystem, otherDisk].map((one) =>
    settingsOf({ apps, sharedStorage: { ...onDisk, filesystem: one } }),
  ) as [Settings, Settings];
  const mounts = machineSharesOf(before).map((share) => ({
    path: "/cache/a",
    claim: sharedClaimName(share),
    directory: "a",
    isReadOnly: false,
  }));
  const deployed = [{ name: "jellyfin", volumes: [], generatedSecrets: [], mounts }];
  afterEach(() => Reflect.deleteProperty(process.env, restoreVariable));

  it("is refused for a directory that the application cleans, except in a restore", () => {
    expect(volumeProblems(deployed, completeAppsOf(after), after)).toHaveLength(1);
    process.env[restoreVariable] = "true";
    expect(volumeProblems(deployed, completeAppsOf(after), after)).toEqual([]);
  });
});

it.each([
  [twoMachines, "192.168.1.11", ["'node: home-1'"]],
  [withVm, "192.168.1.11", ["<address of the NFS server>"]],
  [twoMachines, "192.168.1.12", []],
])("warns of a node as the NFS server (%#)", (nodes, server, fixes) => {
  const share = { server, path: "/tank" };
  const { warnings } = checked({ ...nodes, sharedStorage: share, shares: { films: share } });
  expect(warnings.filter(({ path }) => path.endsWith(".server")).map(({ fix }) => fix)).toEqual(
    [...fixes, ...fixes].map((text): unknown => expect.stringContaining(text)),
  );
});
