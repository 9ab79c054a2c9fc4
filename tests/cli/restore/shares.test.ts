import { charts } from "../../../catalog";
import { volumesOf } from "../../../cli/backups/leftovers/volumes";
import type { RestoreJournal } from "../../../cli/backups/loss/journal";
import type { Loss } from "../../../cli/backups/loss/loss";
import { planRecovery } from "../../../cli/backups/recovery/plan";
import { recoveryText } from "../../../cli/backups/recovery/text";
import {
  describePlan,
  refusals,
  type ReplacementPlan,
} from "../../../cli/commands/replace-node/plan";
import type { ReplaceOptions } from "../../../cli/commands/replace-node/switches";
import type { RestoreRun } from "../../../cli/commands/restore/context";
import { disksOfLiveCluster } from "../../../cli/commands/restore/disks";
import { askAboutExport } from "../../../cli/commands/restore/lostExport";
import type { MachineView } from "../../../cli/commands/restore/ownMachines";
import { surveyShares } from "../../../cli/commands/restore/shares";
import { localVolumes } from "../../../cli/deploy/nodes/volumes";
import { statusThrough } from "../../../cli/health/status/clusterStatus";
import { subjectsOf } from "../../../cli/health/status/report";
import type { ClusterWork } from "../../../cli/stack/cluster/application";
import type { Resource } from "../../../cli/stack/state/resources";
import { deadDiskFix } from "../../../cli/stack/vendors/deadDisk";
import { resetLabels } from "../../../components/talosNode/machines/own/installation";
import { savedDirectoryMark } from "../../../platform/backups/model/claimBackups";
import type { JsonObject } from "../../../base/json";
import type { Settings } from "../../../config/sections/settings";
import type { AnyShare } from "../../../config/sections/sharedStorage";
import {
  savedClaimName,
  sharedClaimName,
  sharedVolumeSpec,
} from "../../../config/model/storage/sharedVolume";
import { exampleInput } from "../../support/examples";
import {
  content,
  disk,
  hardware,
  installed,
  machineNode,
  systemDisk,
} from "../../support/hardware";
import { ago, StatusCluster } from "../../support/statusCluster";
import {
  bucketWith,
  claim,
  morning,
  night,
  partsOf,
  settingsWith,
  snapshot,
} from "../restoreData/fixtures";

/* A share on a machine after a loss. `make drill NAME=restore-shares` has the whole command. */

const node = machineNode();
const [former, next] = [
  "00000000-0000-4000-8000-000000000001",
  "00000000-0000-4000-8000-000000000002",
];
const onDisk = (filesystem: string): AnyShare => ({ node: node.name, filesystem });
const directory: AnyShare = { node: node.name };
const films = { ...onDisk(former), name: "films" };

const player = {
  name: "player",
  image: "ghcr.io/me/player:1.0.0",
  user: 1_000,
  shared: { "/films": "films:." },
};
const stackWith = (share: AnyShare): Settings =>
  settingsWith([player], {
    ...exampleInput("machine"),
    tenants: undefined,
    shares: { films: share },
  });

/** The DaemonSet of a share in the state. */
const deployed = ({ node: name, filesystem }: AnyShare): readonly Resource[] => [
  {
    urn: "linker",
    type: "kubernetes:apps/v1:DaemonSet",
    inputs: {
      metadata: {
        annotations: {
          "hybrid.cluster/share": "shares.films",
          "hybrid.cluster/filesystem": filesystem,
        },
      },
      spec: { template: { spec: { nodeSelector: { "kubernetes.io/hostname": name } } } },
    },
  },
];

const diskWith = (uuid: string, mountPoint = "") =>
  disk("", 900, { ...content("films", 900, "ext4"), uuid, mountPoint });
const view = (
  volumes: MachineView["volumes"],
  isNode: boolean,
  ...disks: readonly ReturnType<typeof diskWith>[]
): MachineView => ({
  node,
  volumes,
  answer: hardware({ isNode, disks: [systemDisk(), ...disks] }),
});
const silent: MachineView = { node, volumes: "unknown", answer: { cause: "no answer", fix: "" } };

it.each<[string, string | undefined, AnyShare | undefined, AnyShare, MachineView]>([
  [
    "disk is in a new machine",
    "survived",
    onDisk(former),
    onDisk(former),
    view([], false, diskWith(former)),
  ],
  [
    "disk has moved to this node",
    "survived",
    { node: "gone", filesystem: former },
    onDisk(former),
    view([], false, diskWith(former)),
  ],
  [
    "former disk is beside the new one",
    "survived",
    onDisk(former),
    onDisk(next),
    view("all", true, diskWith(former), diskWith(next)),
  ],
  ["disk is replaced", "lost", onDisk(former), onDisk(next), view("all", true, diskWith(next))],
  ["dead disk becomes a directory", "lost", onDisk(former), directory, view("all", true)],
  ["disk is unplugged", "missing", onDisk(former), onDisk(former), view("all", true)],
  ["machine is silent", "silent", onDisk(former), onDisk(former), silent],
  ["disk may be replaced on a silent machine", undefined, onDisk(former), onDisk(next), silent],
  [
    "former disk is not in the state",
    undefined,
    undefined,
    onDisk(next),
    view([], false, diskWith(next)),
  ],
  ["partition is kept", "survived", directory, directory, view("all", false)],
  [
    "partition has a volume",
    "survived",
    directory,
    directory,
    view([".", "pvc-1", "shares"], true),
  ],
  ["partition may be new", undefined, directory, directory, view([".", "shares"], true)],
  ["partition is not mounted, or locked", "silent", directory, directory, view("unknown", true)],
  ["partition is gone", "lost", directory, directory, view([], false)],
  ["partition is gone after a destruction", "lost", undefined, directory, view([], false)],
])("a share whose %s is %s", (_, fate, before, share, machine) => {
  const { shares } = surveyShares(stackWith(share), before ? deployed(before) : [], [machine]);
  expect(shares["films"]).toBe(fate);
});

it.each([
  ["missing", [], onDisk(former)],
  ["not mounted", [diskWith(former)], onDisk(former)],
  [undefined, [diskWith(former, "/var/mnt/disk")], onDisk(former)],
  [undefined, [diskWith(former)], directory],
])("names the disk of a share as %s, with its users and the fix (%#)", (fault, disks, before) => {
  const { doubts } = surveyShares(stackWith(onDisk(former)), deployed(before), [
    view("all", true, ...disks),
  ]);
  const text = `^home-0: the disk of the share films is ${fault} \\(${former}\\), which stops player. Fix: .*'hybrid node add ${node.address}'`;
  expect(doubts).toEqual(fault ? [expect.stringMatching(text)] : []);
});

it.each<[AnyShare, number]>([
  [onDisk(former), 0],
  [onDisk(next), 1],
  [directory, 1],
])("refuses another place for a share that has survived (%#)", (share, count) => {
  const views = [view("all", true, diskWith(former, "/var/mnt/disk"), diskWith(next))];
  expect(surveyShares(stackWith(share), deployed(onDisk(former)), views).refusals).toHaveLength(
    count,
  );
});

describe("the plan", () => {
  const name = savedClaimName(films);
  const shared = (id: string): JsonObject => ({
    ...claim(id, { annotations: { [savedDirectoryMark]: "." } }),
    spec: { storageClassName: "shared", volumeName: "static" },
  });

  /** Answers each question with no. */
  async function plan(
    shares: NonNullable<Loss["shares"]>,
    { backup = true, isNewCluster = true, lostExport = false } = {},
  ) {
    const settings = stackWith({ ...onDisk(next), backup });
    const repositories = {
      "_repositories/shares": [
        snapshot("claim", `/volumes/${name}`, night, { tags: [`disk:${name}:1`] }),
        snapshot("claim", `/volumes/${name}`, morning),
      ],
    };
    const claims = [`player/${sharedClaimName(films)}`, ...(backup ? [`shares/${name}`] : [])].map(
      shared,
    );
    const storage = { namespaces: [], databases: [], claims };
    const loss = { isNewCluster, storage, lostClaims: [], volumes: [], shares };
    const recovery = await planRecovery(bucketWith({ settings, repositories }), loss);
    const confirm = jest.fn(() => Promise.resolve(false));
    const run = {
      settings,
      options: { lostExport },
      consent: {},
      terminal: { isInteractive: true, confirm },
    };
    const journal = await askAboutExport(
      run as unknown as RestoreRun,
      { recovery } as RestoreJournal,
    );
    return { ...journal, questions: confirm.mock.calls.length };
  }

  it("writes a lost share to its new disk without a question, and its users wait", async () => {
    const { recovery, questions } = await plan({ films: "lost" });
    expect([partsOf(recovery), questions]).toEqual([
      { shares: "shared directories films", player: "" },
      0,
    ]);
    expect(recovery.waiting.find((one) => one.name === "player")?.exportsOf).toEqual(["shares"]);
    expect(recoveryText(recovery)).toContain("films gets the files that it lacks");
  });

  it("takes the last backup with files, not one of a directory that the machine has created again", async () => {
    const { recovery } = await plan({ films: "lost" });
    expect(recovery.waiting[0]?.parts).toMatchObject([{ time: night }]);
  });

  it.each(["survived", "silent"] as const)(
    "writes no share that is '%s', also with --lost-export",
    async (fate) => {
      const { recovery, questions } = await plan({ films: fate }, { lostExport: true });
      expect([partsOf(recovery), questions]).toEqual([{}, 0]);
    },
  );

  it("asks about a share whose fate is unknown", async () => {
    const { recovery, questions } = await plan({});
    expect([partsOf(recovery), questions]).toEqual([{}, 1]);
  });

  it("names a lost share without a backup", async () => {
    const { recovery } = await plan({ films: "lost" }, { backup: false });
    expect(recoveryText(recovery)).toMatch(/Lost, and without a backup\n[^]*the share films/);
  });

  it("starts no new cluster without a disk, unless the owner calls it lost", async () => {
    const missing = { films: "missing" } as const;
    await expect(plan(missing)).rejects.toThrow(
      "connect it. If it is lost for good, add --lost-export",
    );
    await expect(plan(missing, { backup: false })).rejects.toThrow(
      "hybrid:shares.films.filesystem: home-0 lacks this disk",
    );
    expect(partsOf((await plan(missing, { isNewCluster: false })).recovery)).toEqual({});
    const { recovery } = await plan(missing, { lostExport: true });
    expect(recovery.waiting[0]?.parts).toMatchObject([{ missingDisk: next }]);
  });
});

describe("the volume of a share", () => {
  const claimRef = { namespace: "player", name: sharedClaimName(films) };
  const volume = { metadata: { name: "static" }, spec: { ...sharedVolumeSpec(films), claimRef } };

  it("is neither deleted by 'replace-node' nor lost with its node", () => {
    const own = { metadata: claimRef, spec: { storageClassName: "shared", volumeName: "static" } };
    expect(localVolumes(node.name, [volume], [])).toEqual([]);
    expect(
      disksOfLiveCluster([own], [volume], { silence: {} }, stackWith(onDisk(former)), [node.name])
        .lostClaims,
    ).toEqual([]);
  });

  it("is not deleted by 'app purge', and keeps its files without its claim", async () => {
    const context = { cluster: { findAll: () => Promise.resolve([volume]) } };
    expect(await volumesOf(context as unknown as ClusterWork, "player")).toEqual([]);
    expect(volume.spec.persistentVolumeReclaimPolicy).toBe("Retain");
  });

  it("is on no partition that a reset deletes", () => {
    const disks = [
      systemDisk(...installed, content("EPHEMERAL"), content("u-volumes")),
      diskWith(former),
    ];
    expect(resetLabels(hardware({ disks }))).toEqual(["STATE", "EPHEMERAL"]);
  });
});

it.each([true, false])(
  "'replace-node' needs --delete-data for a directory unless its partition stays (%s)",
  (keepsVolumes) => {
    const machine = { refusals: [], erased: [], keepsVolumes, directories: ["the share films"] };
    const plan = {
      node: { ...node, role: "worker" },
      machine,
      volumes: [],
      otherProblems: [],
      etcd: { controlPlanes: [] },
    } as unknown as ReplacementPlan;
    expect(refusals(plan, {} as ReplaceOptions, "")).toEqual(
      keepsVolumes ? [] : [expect.stringContaining("data would be lost: the share films.")],
    );
    expect(describePlan(plan).includes("start the share films empty")).toBe(!keepsVolumes);
  },
);

describe("the status", () => {
  const settings = stackWith(onDisk(former));
  const link = `${charts.localPath.namespace}/${savedClaimName(films)}`;

  async function problemsAfter(change: (api: StatusCluster) => void) {
    const api = new StatusCluster(settings);
    api.run(link, "busybox", node.name, "DaemonSet");
    api.set("pods", "player/player", {
      spec: { volumes: [{ persistentVolumeClaim: { claimName: sharedClaimName(films) } }] },
    });
    change(api);
    const { report } = await statusThrough(api, { stack: "main", settings });
    return subjectsOf(report).flatMap(({ name, problems }) =>
      problems.map(({ cause, next: step }) => `${name}: ${cause}. ${step}`),
    );
  }
  const unready = (seconds: number) => (api: StatusCluster) => {
    api.fail(link, { state: { running: { startedAt: ago(seconds) } } });
  };

  it("names the share and its users, also while their pods are ready", async () => {
    const text = `: the disk of the share films is missing on home-0, which stops player. ${deadDiskFix(node.address)}`;
    const problems = await problemsAfter(unready(600));
    expect(problems).toEqual([expect.stringContaining(text), `player${text}`]);
  });

  it("measures a share by the log of its link, and names it as the cause of a crash", async () => {
    const api = new StatusCluster(settings);
    api.run(link, "busybox", node.name, "DaemonSet");
    const reportAfter = async (log: string) => {
      api.askText = () => Promise.resolve(log);
      return (await statusThrough(api, { stack: "main", settings })).report;
    };
    expect((await reportAfter("/var/mnt/disk is available\n")).unmeasuredShares).toEqual(["films"]);
    const { notes, disks } = await reportAfter("900 MiB used, 100 MiB free\n");
    expect(disks.at(-1)).toMatchObject({ share: "films", sizeBytes: 1_000 * 2 ** 20 });
    expect(notes[0]).toMatchObject({ name: "share films", text: "its disk is 90 % full" });
    const problems = await problemsAfter((own) => {
      own.askText = () => Promise.resolve("1000 MiB used, 0 MiB free\n");
      own.fail("player/player", {
        state: { waiting: { reason: "CrashLoopBackOff" } },
        lastState: { terminated: { exitCode: 1 } },
      });
    });
    expect(problems.join()).toContain("its share films is full. delete files in the share");
  });

  it("does not call a disk missing that is mounted, or has had no time for that", async () => {
    expect(await problemsAfter(() => undefined)).toEqual([]);
    expect((await problemsAfter(unready(5))).join()).not.toContain("missing");
  });

  it("names a volume whose directory the kubelet does not find", async () => {
    const problems = await problemsAfter((api) => {
      api.fail("player/player", { state: { waiting: { reason: "ContainerCreating" } } });
      const message = `MountVolume.NewMounter initialization failed for volume "pvc-1" : path "/var/mnt/volumes/pvc-1_player_data" does not exist`;
      api.warn("player/player", "FailedMount", message);
    });
    expect(problems).toEqual([expect.stringContaining("player: its volume is missing on home-0")]);
  });
});
