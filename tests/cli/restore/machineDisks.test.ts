import { disksOfLiveCluster, disksOfNewCluster } from "../../../cli/commands/restore/disks";
import type { RestoreRun } from "../../../cli/commands/restore/context";
import {
  askMachines,
  assumptionNotes,
  erasureNotes,
  findingsOfNew,
} from "../../../cli/commands/restore/ownMachines";
import { withDataDisks } from "../../../cli/commands/restore/newDataDisks";
import { stopsDeployment } from "../../../cli/deploy/up/checks";
import type { CheckContext } from "../../../cli/health/checks/check";
import { runChecks } from "../../../cli/health/checks/runChecks";
import { checksFor } from "../../../cli/health/doctor";
import type { Resource } from "../../../cli/stack/state/resources";
import type { MachineAnswer } from "../../../cli/stack/vendors/machines";
import { callTalos } from "../../../components/talosNode/gate/talosApi";
import {
  type Disk,
  eraseCode,
  mainboardOf,
} from "../../../components/talosNode/machines/own/hardware";
import { volumeDocuments } from "../../../components/talosNode/machineConfig/volumes";
import { type DeployedNode, machineKeysOf } from "../../../config/deployed/state/nodes";
import { nodeChanges } from "../../../config/deployed/changes/nodeChanges";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { exampleText } from "../../support/examples";
import {
  content,
  disk,
  hardware,
  installed,
  machineNode,
  systemDisk,
} from "../../support/hardware";
import { machineSecrets } from "../../support/machineSecrets";

jest.mock("../../../components/talosNode/gate/talosApi");

const node = machineNode({ dataDisk: { wwid: "eui.data", sizeGiB: 900 } });
const settings = { ...parseSettings(exampleText("machine"), "machine"), nodes: [node] };
const partition = { ...content("u-volumes", 900), mountPoint: "/var/mnt/volumes" };
const [system, data] = [systemDisk(...installed), disk("eui.data", 900, partition)];
const running = (...disks: Disk[]): MachineAnswer => hardware({ isNode: true, disks });

const volumeName = "pvc-00000000-0000-4000-8000-000000000001";
const claim = {
  metadata: { namespace: "wiki", name: "data" },
  spec: { storageClassName: "machine-volumes", volumeName },
};
const { volumes } = disksOfNewCluster(
  [claim],
  {
    machines: [{ node, answer: hardware(), volumes: "all" }],
    silence: {},
  },
  settings,
);

/** A text field of Talos's `FileInfo`: 7 is `error`, and 9 is `relative_name`. */
const field = (number: number, text: string): Buffer =>
  Buffer.concat([Buffer.from([number * 8 + 2, text.length]), Buffer.from(text)]);
const listed = { messages: [field(9, "."), field(9, `${volumeName}_wiki_data`)] };

let resources: readonly Resource[];
beforeAll(async () => {
  const parent = `urn:pulumi:main::hybrid::${resourceType.hybridCluster}$${resourceType.talosNode}`;
  const resource = (type: string, outputs: object) =>
    ({ urn: `${parent}$${type}::${node.name}`, type, parent, outputs }) as Resource;
  resources = [
    resource(resourceType.machineSecrets, { machineSecrets: await machineSecrets() }),
    resource(resourceType.ownMachine, { keepers: { mac: node.machine.mac } }),
    resource(resourceType.configurationApply, { node: node.address }),
    resource("talos:machine/bootstrap:Bootstrap", {}),
  ];
});

async function look(answer: MachineAnswer, listing: object, own = node, check = "disks") {
  jest.mocked(callTalos).mockResolvedValue(listing as Awaited<ReturnType<typeof callTalos>>);
  const context = {
    settings: { ...settings, nodes: [own] },
    readHardware: () => Promise.resolve(answer),
    state: { decrypted: () => Promise.resolve({ deployment: { resources } }) },
  };
  const machines = await askMachines(context as unknown as RestoreRun, resources);
  const checks = checksFor(settings).filter(({ name }) => name === check);
  const findings = await runChecks(context as unknown as CheckContext, checks);
  return { views: { machines, silence: {} }, findings };
}

it.each<[string, MachineAnswer, object, string]>([
  ["eui.data (machine.dataDisk) is missing", running(system), listed, "problem"],
  ["(machine.disk) is missing", running(data), listed, "problem"],
  [
    "the partition with the volumes is missing",
    running(system, disk("eui.data", 900)),
    listed,
    "problem",
  ],
  [
    "the partition with the volumes is not mounted",
    running(system, disk("eui.data", 900, content("u-volumes", 900))),
    { messages: [field(9, ".")] },
    "problem",
  ],
  [
    "disk-eui.old has a partition with volumes, and is not their disk in the stack file",
    running(system, data, disk("eui.old", 900, partition)),
    listed,
    "problem",
  ],
  ["cannot be listed: no response", running(system, data), { detail: "no response" }, "unknown"],
  [
    "cannot be listed: input/output error",
    running(system, data),
    { messages: [field(7, "input/output error")] },
    "unknown",
  ],
  ["no Talos answers", { cause: "no Talos answers", fix: "start it" }, listed, "unknown"],
])("reports '%s' as a doubt, and overwrites nothing", async (cause, answer, listing, outcome) => {
  const { views, findings } = await look(answer, listing);
  expect(disksOfLiveCluster([claim], volumes, views, settings)).toMatchObject({
    lostClaims: [],
    doubts: [expect.stringContaining(`${cause}. These volumes may be lost: wiki/data. Fix: `)],
  });
  expect(disksOfLiveCluster([claim], volumes, views, settings, [node.name]).doubts).toEqual([]);
  expect(disksOfNewCluster([claim], views, settings).lostClaims).toEqual([]);
  expect(assumptionNotes(views.machines, [claim], [])).toEqual(
    "cause" in answer ? [] : [expect.stringContaining(cause)],
  );
  expect(findings).toMatchObject([{ outcome, seen: expect.stringContaining(cause) as string }]);
  expect(findings.some(stopsDeployment)).toBe(false);
});

it("names a missing disk that has no claim", async () => {
  const { views } = await look(running(system), listed);
  expect(disksOfLiveCluster([], [], views, settings)).toMatchObject({
    doubts: [],
    harmless: [expect.stringContaining("is missing. Fix: check the cables")],
  });
});

it.each([
  [listed, []],
  [{ messages: [field(9, ".")] }, ["wiki/data"]],
])("has no doubt about a disk that lists its volumes (%#)", async (listing, lostClaims) => {
  const { views, findings } = await look(running(system, data), listing);
  expect(disksOfLiveCluster([claim], volumes, views, settings)).toMatchObject({
    lostClaims,
    doubts: [],
  });
  expect(findings).toMatchObject([{ outcome: "ok" }]);
});

describe("a deployed dataDisk", () => {
  const entry = machineNode({
    volumesGiB: undefined,
    dataDisk: { wwid: "eui.data", sizeGiB: 900 },
  });
  const keepers = {
    mac: "02:00:00:00:00:01",
    disk: "wwid eui.0000000000000001",
    diskGiB: "476",
    dataDisk: "wwid eui.data",
    volumesGiB: "900",
  };

  it("keeps the machine config and the state of 0.5.0", () => {
    const provisioning = {
      diskSelector: { match: '!system_disk && disk.wwid == "eui.data"' },
      minSize: "899GiB",
      maxSize: "900GiB",
    };
    expect(volumeDocuments({ ...entry, localPathGiB: 0 })).toEqual([
      {
        apiVersion: "v1alpha1",
        kind: "UserVolumeConfig",
        name: "volumes",
        volumeType: "partition",
        provisioning,
      },
    ]);
    expect(machineKeysOf(entry.machine)).toEqual(keepers);
  });

  it.each([undefined, { wwid: "eui.new", sizeGiB: 900 }])(
    "is not dropped by an edit to %j",
    (dataDisk) => {
      const deployed = { ...entry, patches: [], machine: keepers } as unknown as DeployedNode;
      const nodes = [machineNode({ volumesGiB: 900, dataDisk })];
      expect(nodeChanges({ ...settings, nodes }, [deployed])).toMatchObject([
        {
          path: "nodes[0].machine.dataDisk",
          message: expect.stringContaining("is dead, run 'hybrid restore") as string,
        },
      ]);
    },
  );
});

describe("a new dataDisk", () => {
  const blank = disk("eui.new", 1_800);
  const named = (erase?: string) =>
    machineNode({ dataDisk: { wwid: "eui.new", sizeGiB: 1_800, ...(erase && { erase }) } });
  const [erased, empty] = [named(eraseCode(blank)), { messages: [field(9, ".")] }];

  it.each([empty, { detail: "lstat: no such file or directory" }])(
    "confirms the loss of the volumes (%#)",
    async (listing) => {
      const { views, findings } = await look(running(system, blank), listing, erased);
      expect(views.machines).toMatchObject([{ hasNewDisk: true }]);
      expect(disksOfLiveCluster([claim], volumes, views, settings)).toMatchObject({
        lostClaims: ["wiki/data"],
        doubts: [],
      });
      expect(findings).toMatchObject([{ outcome: "problem", fix: "hybrid restore" }]);
    },
  );

  it.each<[string, MachineAnswer, object, typeof node]>([
    ["without the consent", running(system, blank), empty, named()],
    ["that has files", running(system, { ...blank, contents: [content("Photos")] }), empty, erased],
    ["beside the working one", running(system, data, blank), listed, erased],
    [
      "while the dead one is mounted",
      running(system, blank),
      { detail: "input/output error" },
      erased,
    ],
  ])("confirms no loss %s", async (_, answer, listing, own) => {
    const { views } = await look(answer, listing, own);
    expect(views.machines[0]?.hasNewDisk).toBeUndefined();
    expect(disksOfLiveCluster([claim], volumes, views, settings)).toMatchObject({
      lostClaims: [],
      doubts: [expect.any(String)],
    });
  });

  it("changes only its own keys in the state, and only of the named nodes", () => {
    const nodes = [{ ...erased, machine: { ...erased.machine, mac: "02:00:00:00:00:09" } }];
    const run = { settings: { nodes } } as unknown as RestoreRun;
    const keepers = { mac: node.machine.mac, dataDisk: "wwid eui.new", volumesGiB: "350" };
    expect(withDataDisks(run, resources, [node.name])[1]).toMatchObject({
      inputs: { keepers },
      outputs: { keepers },
    });
    expect(withDataDisks(run, resources, [])).toEqual(resources);
  });
});

describe("encrypted volumes of a machine in maintenance mode", () => {
  const disks = [system, disk("eui.data", 900, content("u-volumes", 350, "luks"))];
  const formerBoard = hardware({ disks });
  const otherBoard = hardware({ disks, uuid: "5d3f1a27-9b64-4c80-a1e2-7f08c6d94b35" });
  const encrypted = (mainboard?: string) => ({
    ...node,
    diskEncryption: true,
    machine: { ...node.machine, mainboard },
  });

  it("are neither lost nor bound again with another mainboard, and stop the restore", async () => {
    const { views } = await look(otherBoard, listed, encrypted(mainboardOf(formerBoard)));
    expect(views.machines).toMatchObject([{ volumes: "unknown" }]);
    expect(disksOfLiveCluster([claim], volumes, views, settings, [node.name]).lostClaims).toEqual(
      [],
    );
    expect(findingsOfNew(views.machines, [node.name])).toMatchObject([
      { outcome: "problem", seen: expect.stringContaining("locked") as string },
    ]);
  });

  it.each([
    [mainboardOf(formerBoard), 0],
    [undefined, 1],
  ])("stay, with a note if their mainboard is unknown (%#)", async (mainboard, notes) => {
    const { views } = await look(formerBoard, listed, encrypted(mainboard));
    expect(views.machines).toMatchObject([{ volumes: "all" }]);
    expect(erasureNotes(views.machines, [node.name])).toHaveLength(notes);
  });
});

it.each<[string, object, Partial<Disk>, object?]>([
  ["no known risk", {}, {}],
  ["a power failure may be its first real boot", { kexec: undefined }, {}],
  ["wwid eui.data may name its enclosure", {}, { transport: "usb" }],
  [
    "naa.5000000000000001 may name its enclosure",
    { dataDisk: { wwid: "naa.5000000000000001" } },
    { wwid: "naa.5000000000000001" },
  ],
  ["does not record the mainboard", {}, {}, { diskEncryption: true }],
  ["no known risk", { mainboard: mainboardOf(hardware()) }, {}, { diskEncryption: true }],
])("the check 'hardware' reports '%s' (%#)", async (...[seen, machine, ofDisk, more]) => {
  const own = { ...node, ...more, machine: { ...node.machine, kexec: false, ...machine } };
  const { findings } = await look(running(system, { ...data, ...ofDisk }), listed, own, "hardware");
  expect(findings).toMatchObject([
    {
      outcome: seen === "no known risk" ? "ok" : "warning",
      seen: expect.stringContaining(seen) as string,
    },
  ]);
});

it("asks a machine once in each run of the doctor", async () => {
  jest.mocked(callTalos).mockResolvedValue(listed);
  const readHardware = jest.fn(() => Promise.resolve(running(system, data)));
  const state = { decrypted: () => Promise.resolve({ deployment: { resources } }) };
  const context = { settings, readHardware, state } as unknown as CheckContext;
  const names = new Set(["machines", "disks", "hardware"]);
  for (const runs of [1, 2]) {
    await runChecks(
      context,
      checksFor(settings).filter(({ name }) => names.has(name)),
    );
    expect(readHardware).toHaveBeenCalledTimes(runs);
  }
});
