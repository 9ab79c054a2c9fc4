import { claimOfVolume } from "../../../cli/backups/loss/loss";
import { diskTitle } from "../../../cli/backups/recovery/offeredDisks";
import { chooseDisks, withUndecided } from "../../../cli/commands/restore/diskChoice";
import {
  type DiskFates,
  disksOfLiveCluster,
  disksOfNewCluster,
} from "../../../cli/commands/restore/disks";
import type { MachineView } from "../../../cli/commands/restore/ownMachines";
import {
  type HomeDisk,
  unlistedDatastores,
  type UnlistedPlace,
  type Views,
} from "../../../cli/commands/restore/vendors";
import { type JsonObject, mergeJson, objectAt } from "../../../base/json";
import { databaseLabel } from "../../../platform/backups/model/claimBackups";
import type { Settings } from "../../../config/sections/settings";
import { sharedStorageClass } from "../../../config/sections/sharedStorage";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { exampleText } from "../../support/examples";
import { hardware, machineNode } from "../../support/hardware";
import { viewsWithout } from "./recorded";

const example = parseSettings(exampleText("hybrid"), "hybrid");
const { home } = example.sites;
/** Servers in fsn1, and VMs on the hosts `pve` and `second`. */
const settings: Settings = {
  ...example,
  nodes: example.nodes.map((node) => (node.name === "home-1" ? { ...node, host: "second" } : node)),
  sites: {
    ...example.sites,
    home: {
      ...home,
      proxmox: { ...home.proxmox, volumeDatastore: "zfs", moreVolumeDatastores: { nas: "nas" } },
    },
  },
};

const volumeName = "pvc-11111111-2222-4333-8444-555555555555";
const diskName = `vm-9999-${volumeName}`;
const claim = (storageClassName: string, name = volumeName): JsonObject => ({
  metadata: { namespace: "wiki", name: "data" },
  spec: { storageClassName, volumeName: name },
});
const storage = { namespaces: [], claims: [], databases: [] };
const empty = viewsWithout();

/** Such as `zfs:vm-… on pve`. The datastore `nas` is shared. */
function homeDisk(title: string): HomeDisk {
  const [volid = "", host = "pve"] = title.split(" on ");
  return { volid, host, isShared: volid.startsWith("nas:"), size: 2 ** 30 };
}
const withDisks = (...titles: string[]): Views => ({
  ...empty,
  home: { ...empty.home, disks: titles.map(homeDisk) },
});
const withVolumes = (...volumes: (readonly [id: number, location: string])[]): Views => ({
  ...empty,
  vps: {
    ...empty.vps,
    volumes: volumes.map(([id, name]) => ({ id, name: volumeName, size: 10, location: { name } })),
  },
});

const [own, onSecond] = [`zfs:${diskName} on pve`, `zfs:${diskName} on second`];
const [copy, onForeignHost] = [`backup:${diskName} on pve`, `zfs:${diskName} on third`];

/** The disk that is bound, `lost`, or the disks between which the owner chooses. */
function outcomeOf({ lostClaims, volumes, choices }: DiskFates): string | readonly string[] {
  const [choice] = choices;
  expect(lostClaims.length + volumes.length + choices.length).toBeLessThan(2);
  if (choice) return choice.namesakes.map(({ volume }) => diskTitle(volume));
  return lostClaims.length > 0 ? "lost" : volumes.map(diskTitle).join();
}

describe("the disks of a new cluster", () => {
  const fatesOf = (storageClass: string, views: Views, bound: readonly JsonObject[] = []) =>
    disksOfNewCluster([claim(storageClass)], views, settings, bound);

  it.each([
    ["proxmox", `zfs:${diskName}`, `home/pve/zfs/${diskName}`],
    ["proxmox-nas", `nas:9999/${diskName}.raw`, `home//nas/9999/${diskName}.raw`],
  ])("binds for the class %s the disk %s", (storageClass, volid, volumeHandle) => {
    const fates = fatesOf(storageClass, withDisks(volid));
    const spec = {
      csi: { volumeHandle },
      persistentVolumeReclaimPolicy: "Retain",
      claimRef: { namespace: "wiki", name: "data" },
    };
    expect(fates).toMatchObject({ lostClaims: [], volumes: [{ spec }] });
    expect(JSON.stringify(fates).includes("/zone")).toBe(storageClass === "proxmox");
  });

  it.each<[string, string, readonly string[], string | readonly string[]]>([
    ["a copy on another datastore", "proxmox", [copy, own], own],
    ["a copy on a host without a VM", "proxmox", [onForeignHost, own], own],
    ["a copy on the host of another VM", "proxmox", [own, onSecond], [own, onSecond]],
    ["only a disk on another datastore", "proxmox", [copy], [copy]],
    ["only a disk on a host without a VM", "proxmox", [onForeignHost], [onForeignHost]],
    ["a copy in the datastore of another class", "proxmox", [`nas:${diskName}`, own], own],
    ["a class that the stack file lacks", "fast", [own], [own]],
    ["a longer name", "proxmox", [`zfs:${diskName}-old`, `zfs:${diskName}0`], "lost"],
    ["a longer name beside it", "proxmox", [`zfs:${diskName}-old`, own], own],
    [
      "a second owner ID",
      "proxmox",
      [own, `zfs:vm-100-${volumeName} on pve`],
      [`zfs:vm-100-${volumeName} on pve`, own],
    ],
    [
      "a shared datastore that three hosts list",
      "proxmox-nas",
      ["third", "pve", "second"].map((host) => `nas:${diskName} on ${host}`),
      `nas:${diskName}`,
    ],
  ])("judges %s, in any order", (_, storageClass, titles, expected) => {
    for (const listed of [titles, titles.toReversed()])
      expect(outcomeOf(fatesOf(storageClass, withDisks(...listed)))).toEqual(expected);
  });

  it("binds a Hetzner volume by its ID", () => {
    expect(fatesOf("hcloud-volumes", withVolumes([7, "fsn1"])).volumes).toMatchObject([
      { spec: { capacity: { storage: "10Gi" }, csi: { volumeHandle: "7" } } },
    ]);
  });

  const atHetzner = (id: number): string => `${volumeName}, Hetzner volume ${id}`;
  it.each<[string, Views, string | readonly string[]]>([
    ["a second one in another location", withVolumes([6, "hel1"], [7, "fsn1"]), atHetzner(7)],
    ["only one in another location", withVolumes([6, "hel1"]), [atHetzner(6)]],
    ["two in its location", withVolumes([8, "fsn1"], [7, "fsn1"]), [7, 8].map(atHetzner)],
    ["only a disk at Proxmox", withDisks(own), "lost"],
  ])("judges a claim at Hetzner with %s", (_, views, expected) => {
    expect(outcomeOf(fatesOf("hcloud-volumes", views))).toEqual(expected);
  });

  it("keeps to the disk that an unfinished restore has bound", () => {
    const bound = fatesOf("proxmox", withDisks(copy)).choices.flatMap(({ namesakes }) =>
      namesakes.map(({ volume }) => volume),
    );
    expect(outcomeOf(fatesOf("proxmox", withDisks(own, copy), bound))).toBe(copy);
    expect(outcomeOf(fatesOf("proxmox", withDisks(own), bound))).toEqual([own]);
  });

  it.each([
    ["local-path", volumeName, ["wiki/data"]],
    ["proxmox-fast", volumeName, ["wiki/data"]],
    [sharedStorageClass, "wiki-media", []],
  ])("judges a claim of the class '%s' without a disk", (storageClass, name, lost) => {
    const fates = disksOfNewCluster([claim(storageClass, name)], empty, settings);
    expect(fates.lostClaims).toEqual(lost);
  });

  it("doubts a loss while a host is offline", () => {
    const views = { ...empty, home: { ...empty.home, unlisted: [{ host: "b" }] } };
    expect(fatesOf("proxmox", views).doubts).toEqual([expect.stringContaining("the host b")]);
  });

  it.each<[UnlistedPlace, string, string | readonly string[]]>([
    [{ host: "pve" }, onSecond, [onSecond]],
    [{ host: "pve", datastore: "zfs" }, onSecond, [onSecond]],
    [{ host: "pve", datastore: "nas" }, onSecond, onSecond],
    [{ host: "third" }, onSecond, onSecond],
    [{ host: "second" }, `nas:${diskName}`, `nas:${diskName}`],
  ])("while %j is not listed, judges %s", (place, title, expected) => {
    const home = { ...empty.home, disks: [homeDisk(title)], unlisted: [place] };
    const fates = fatesOf(title === onSecond ? "proxmox" : "proxmox-nas", { ...empty, home });
    expect(outcomeOf(fates)).toEqual(expected);
    expect(fates.doubts).toHaveLength(fates.choices.length);
  });

  it("misses a datastore that is inactive or disabled, and none that is restricted to other hosts", () => {
    const entry = (title: string, enabled: boolean, active: boolean) => {
      const [storage = "", host = ""] = title.split(" on ");
      return { storage, host, enabled, active, content: ["images"], shared: false };
    };
    const datastores = [
      entry("bulk on pve", true, true),
      entry("bulk on second", false, false),
      entry("zfs on pve", true, false),
      entry("zfs on second", true, true),
      entry("nas on pve", false, false),
    ];
    expect(unlistedDatastores(datastores, ["bulk", "zfs", "nas"])).toEqual([
      { host: "pve", datastore: "zfs" },
      { host: "pve", datastore: "nas" },
    ]);
  });

  it("offers no copy to an instance of PostgreSQL whose peer has its disk", () => {
    const peerVolume = volumeName.replace("1", "9");
    const instance = (name: string, volume: string): JsonObject => ({
      metadata: { namespace: "wiki", name, labels: { [databaseLabel]: "db" } },
      spec: { storageClassName: "proxmox", volumeName: volume },
    });
    const claims = [instance("db-1", volumeName), instance("db-2", peerVolume)];
    const withPeer = withDisks(copy, `zfs:vm-9999-${peerVolume}`);
    expect(disksOfNewCluster(claims, withPeer, settings)).toMatchObject({
      lostClaims: ["wiki/db-1"],
      choices: [],
    });
    expect(disksOfNewCluster(claims, withDisks(copy), settings).choices).toHaveLength(1);
  });
});

describe("the directories of existing machines", () => {
  const directory = `${volumeName}_wiki_data`;
  const on = (name: string): string => `${volumeName} on ${name}`;
  const viewsOf = (...lists: MachineView["volumes"][]): Views => ({
    silence: {},
    machines: lists.map((volumes, index) => ({
      node: { ...machineNode(), name: `pc-${index}` },
      answer: hardware({ isNode: true }),
      volumes,
    })),
  });
  const annotations = { "volume.kubernetes.io/selected-node": "pc-0" };
  const unplaced = claim("machine-volumes");
  const placed = objectAt(mergeJson(unplaced, { metadata: { annotations } }));

  it.each<[string, JsonObject, Views, string | readonly string[]]>([
    ["a copy on another machine", placed, viewsOf([directory], [directory]), on("pc-0")],
    ["only a copy", placed, viewsOf([], [directory]), [on("pc-1")]],
    ["only a longer name", placed, viewsOf([`${directory}.old`], []), "lost"],
    ["an unknown machine, and one match", unplaced, viewsOf([], [directory]), on("pc-1")],
    [
      "an unknown machine, and a silent one",
      unplaced,
      viewsOf("unknown", [directory]),
      [on("pc-1")],
    ],
    [
      "an unknown machine, and two matches",
      unplaced,
      viewsOf([directory], [directory]),
      [on("pc-0"), on("pc-1")],
    ],
  ])("of a new cluster: %s", (_, object, views, expected) => {
    expect(outcomeOf(disksOfNewCluster([object], views, settings))).toEqual(expected);
  });

  it("of a new cluster: a claim of an unknown machine is not lost while one is off", () => {
    const { machines: [first, second] = [] } = viewsOf("unknown", []);
    const answer = { cause: "does not respond", fix: "start it" };
    const machines = first && second ? [{ ...first, answer }, second] : [];
    const fates = disksOfNewCluster([unplaced], { silence: {}, machines }, settings);
    expect(outcomeOf(fates)).toEqual([on("pc-0")]);
  });

  it("of a running cluster: a copy on another machine does not hide a loss", () => {
    const { volumes } = disksOfNewCluster([placed], viewsOf([directory]), settings);
    const fates = disksOfLiveCluster([placed], volumes, viewsOf([], [directory]), settings);
    expect(outcomeOf(fates)).toEqual([on("pc-1")]);
  });
});

describe("the disks of a running cluster", () => {
  const atHome = (volumeHandle: string): JsonObject => ({
    csi: { driver: "csi.proxmox.sinextra.dev", volumeHandle },
  });
  const csi = atHome(`home/pve/zfs/${diskName}`);
  const hetzner = { csi: { driver: "csi.hetzner.cloud", volumeHandle: "7" } };
  const onNode = (name: string): JsonObject => ({
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [
          { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [name] }] },
        ],
      },
    },
  });

  it("doubts the disks of a vendor that has stopped answering", () => {
    expect(disksOfLiveCluster([], [], { silence: { home: "timeout" } }, settings).doubts).toEqual([
      expect.stringContaining("home: its disks are unknown: timeout"),
    ]);
  });

  it.each<[string, string | readonly string[], JsonObject, Views]>([
    [
      "a disk that only its handle names",
      "",
      atHome("home/pve/zfs/vm-100-disk-1"),
      withDisks("zfs:vm-100-disk-1"),
    ],
    ["a disk with copies", "", csi, withDisks(copy, onSecond, own)],
    ["a disk that the vendor lacks", "lost", csi, empty],
    ["a lost disk with a copy on another datastore", [copy], csi, withDisks(copy)],
    ["a lost disk with a copy on another host", [onSecond], csi, withDisks(onSecond)],
    ["a Hetzner volume", "", hetzner, withVolumes([7, "fsn1"])],
    [
      "a lost Hetzner volume whose name another one has",
      [`${volumeName}, Hetzner volume 8`],
      hetzner,
      withVolumes([8, "fsn1"]),
    ],
    ["a disk of a silent vendor", "", csi, { silence: {} }],
    ["a directory of a lost node", "lost", onNode("lost"), empty],
    ["a directory of another node", "", onNode("other"), empty],
    ["NFS", "", { nfs: {} }, empty],
  ])("judges %s: %j", (_, expected, spec, views) => {
    const volumes = [{ metadata: { name: volumeName }, spec }];
    const fates = disksOfLiveCluster([claim("any")], volumes, views, settings, ["lost"]);
    expect(outcomeOf(fates)).toEqual(expected);
  });

  it("doubts the loss of a disk of the owner's own class while a host is offline", () => {
    const views = { ...empty, home: { ...empty.home, unlisted: [{ host: "pve" }] } };
    const doubtsWith = (spec: JsonObject): readonly string[] => {
      const volumes = [{ metadata: { name: volumeName }, spec }];
      return disksOfLiveCluster([claim("fast")], volumes, views, settings, ["lost"]).doubts;
    };
    expect(doubtsWith(csi)).toEqual([expect.stringContaining("the host pve")]);
    expect(doubtsWith(onNode("lost"))).toEqual([]);
  });

  it("offers no disk that another PersistentVolume has", () => {
    const volumes = [
      { metadata: { name: volumeName }, spec: csi },
      { metadata: { name: "by-hand" }, spec: atHome(`home/pve/backup/${diskName}`) },
    ];
    const fates = disksOfLiveCluster([claim("proxmox")], volumes, withDisks(copy), settings);
    expect(outcomeOf(fates)).toBe("lost");
  });

  it("judges a claim that has waited for a choice as a new cluster does", () => {
    const outcomeWith = (...titles: string[]) =>
      outcomeOf(
        disksOfLiveCluster(
          [claim("proxmox")],
          [],
          withDisks(...titles),
          settings,
          [],
          ["wiki/data"],
        ),
      );
    expect([outcomeWith(copy), outcomeWith(copy, own), outcomeWith()]).toEqual([
      [copy],
      own,
      "lost",
    ]);
  });
});

describe("the choice of a disk", () => {
  const views = withDisks(onForeignHost, `nas:${diskName}`, copy);
  const fates = disksOfNewCluster([claim("proxmox")], views, settings);
  async function choose(...answers: boolean[]) {
    const questions: string[] = [];
    const confirm = (question: string) =>
      Promise.resolve(answers[questions.push(question) - 1] === true);
    return { ...(await chooseDisks(fates, storage, confirm)), questions };
  }

  it("is left open without a terminal", async () => {
    const { lostClaims, volumes, undecided } = await chooseDisks(fates, storage, undefined);
    expect([lostClaims, volumes]).toEqual([[], []]);
    expect(undecided.map(({ cause }) => cause.split("\n"))).toEqual([
      [
        "wiki/data: has no disk of its name where the class proxmox points",
        "  Each of these can be its disk, or an old copy. It gets no backup until you choose:",
        `    nas:${diskName}`,
        `    ${copy}`,
        `    ${onForeignHost}`,
        expect.stringContaining("cannot be used: no VM of the stack can attach it. Fix: "),
      ],
    ]);
  });

  it("binds the chosen disk, and gives the driver access to its datastore", async () => {
    const { volumes, changes, lostClaims, undecided } = await choose(false, true);
    expect([volumes.map(diskTitle), volumes.map(claimOfVolume)]).toEqual([[copy], ["wiki/data"]]);
    expect([changes, lostClaims, undecided]).toEqual([
      [{ path: "sites.home.proxmox.moreVolumeDatastores.backup", value: "backup" }],
      [],
      [],
    ]);
    expect((await choose(true)).changes).toEqual([]);
  });

  it("counts a loss only after a yes of its own", async () => {
    const [lost, open] = [await choose(false, false, true), await choose()];
    expect([lost.lostClaims, open.lostClaims, open.undecided.length]).toEqual([
      ["wiki/data"],
      [],
      1,
    ]);
    expect(lost.questions.at(-1)).toMatch(/^Is the disk of wiki\/data lost\?$/m);
  });

  it("is asked again for the former claim, and not for the empty one of the same name", async () => {
    const { undecided } = await choose();
    const later = { ...storage, claims: [claim("proxmox", "pvc-empty")] };
    expect(withUndecided(later, undecided, true).claims).toEqual([claim("proxmox")]);
    expect(withUndecided(later, undecided, false).claims).toEqual(later.claims);
    expect(withUndecided(storage, undecided, false).claims).toEqual([claim("proxmox")]);
  });
});
