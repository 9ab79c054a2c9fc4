import { serializeDocument } from "../../components/talosNode/machineConfig/document";
import {
  localPathVolumes,
  volumeDocuments,
} from "../../components/talosNode/machineConfig/volumes";
import { systemDiskGiB } from "../../config/model/storage/systemDisk";
import { desiredOf } from "../../simulation/desired";
import { nodeConfiguration } from "../../simulation/talos/configuration";
import { mountVolumes } from "../../config/model/storage/partitions";
import { TalosFaults } from "../../simulation/talos/faults";
import { recordsOf } from "../../simulation/talos/records";
import { patchConfiguration } from "../../simulation/talos/talosctl";
import { homeNode, vpsNode } from "../support/settings";
import {
  type Authority,
  newAuthority,
  type NodeKey,
  nodeKeys,
  nodes,
  TalosWorld,
} from "./talosWorld";

let authority: Authority;
let world: TalosWorld;
beforeAll(async () => {
  authority = await newAuthority();
});
beforeEach(() => {
  world = new TalosWorld(authority, ...nodeKeys);
});
afterEach(() => {
  world.dispose();
});

const desired = () => desiredOf(world.store, world.vendors);
const stage = (key: NodeKey): string => world.api.stage(world.target(key));
const disk = () => recordsOf(world.store).disks.get(world.get("home").id);
const patched = (documents: readonly object[]): Promise<string> =>
  patchConfiguration(authority.configurations.get("home") ?? "", documents.map(serializeDocument));
const applyWith = async (documents: readonly object[]): Promise<void> =>
  world.api.applyConfiguration(world.target("home"), await patched(documents), "no_reboot");

function power(key: NodeKey, ...states: readonly boolean[]): void {
  for (const isOn of states) {
    world.power(key, isOn);
    desired();
  }
}

function wipeVar(): void {
  world.api.reset(world.target("home"), {
    isGraceful: false,
    reboots: true,
    labels: ["EPHEMERAL"],
  });
}

describe("the system disk", () => {
  it.each([
    homeNode({ systemDiskGiB: 64, localPathGiB: 20 }),
    homeNode({ systemDiskGiB: 64, localPathGiB: 44, diskEncryption: true }),
    vpsNode({ serverType: "cx23", localPathGiB: 20 }),
    vpsNode({ serverType: "cpx31", localPathGiB: 140 }),
  ])(
    "has a whole volume of $localPathGiB GiB at $site, and the same /var after a reset",
    async (node) => {
      const { volumes } = nodeConfiguration(await patched(volumeDocuments(node)));
      const diskMiB = Math.floor(systemDiskGiB(node) * 1_024);
      const first = mountVolumes(volumes, [], diskMiB);
      expect(first.partitions[1]?.sizeMiB).toBe(node.localPathGiB * 1_024);
      expect(mountVolumes(volumes, first.partitions.slice(1), diskMiB)).toEqual(first);
    },
  );

  it("keeps the partitions of a negative size, and takes the update without a reboot", async () => {
    await applyWith(localPathVolumes(40));
    const before = disk();
    await applyWith([]);
    power("home", false, true);
    expect(disk()).toEqual(before);
  });

  it("grows a shrunk /var at the next boot", async () => {
    const varGiB = (): number => Math.round((disk()?.partitions[0]?.sizeMiB ?? 0) / 1_024);
    await applyWith(localPathVolumes(40));
    wipeVar();
    await applyWith([]);
    expect(varGiB()).toBe(44);
    power("home", false, true);
    expect(varGiB()).toBe(84);
  });

  it("loses /var and etcd to a negative size, until the size is positive", async () => {
    await world.deploy("vps0", "vps1");
    await applyWith(localPathVolumes(100));
    wipeVar();
    expect(disk()?.errors).toEqual({ EPHEMERAL: "partition size cannot be negative" });
    expect([stage("home"), desired().apiAddresses.length]).toEqual(["booting", 2]);
    await applyWith(localPathVolumes(100, 128));
    expect([stage("home"), desired().apiAddresses.length]).toEqual(["running", 3]);
  });

  it("accepts encryption for plain volumes, and fails at the next boot", async () => {
    await world.deploy("home");
    await applyWith(volumeDocuments({ ...nodes.home[0], diskEncryption: true }));
    expect(stage("home")).toBe("running");
    power("home", false, true);
    expect(disk()?.errors["EPHEMERAL"]).toBe("block dev type mismatch: xfs != luks");
  });
});

it("stays in the stage booting while a service waits, with a ready node", async () => {
  new TalosFaults(world.store).inject({
    kind: "serviceWaits",
    machine: nodes.gpu[0].name,
    times: 1,
  });
  await world.deploy("vps0", "gpu");
  expect([stage("vps0"), stage("gpu")]).toEqual(["running", "booting"]);
  expect(desired().nodes.map(({ isAlive }) => isAlive)).toEqual([true, true]);
});

it("ends the boot of a control plane only with a quorum", async () => {
  await world.deploy("vps0", "home");
  power("vps0", false);
  expect(stage("home")).toBe("running");
  power("home", false, true);
  expect(stage("home")).toBe("booting");
  power("vps0", true);
  expect(stage("home")).toBe("running");
});

it("starts the API of a worker only when it reaches a control plane", async () => {
  await world.deploy("vps0", "gpu");
  power("vps0", false);
  expect(stage("gpu")).toBe("running");
  power("gpu", false, true);
  expect(() => stage("gpu")).toThrow("connection refused");
  expect(desired().machineApis).toEqual([]);
  power("vps0", true);
  expect(stage("gpu")).toBe("running");
});

it("starts a second etcd on an empty control plane, which joins the first after a reset", async () => {
  const memberCounts = () => desired().machineApis?.map(({ members }) => members?.length);
  await world.deploy("vps0");
  power("vps0", false);
  await world.apply("home");
  world.api.bootstrap(world.target("home"));
  power("vps0", true);
  expect(memberCounts()).toEqual([1, 1]);
  wipeVar();
  expect(memberCounts()).toEqual([2, 2]);
});

it("with Talos 1.13, changes only some features without a reboot", async () => {
  await world.apply("home");
  world.setVersion("home", "v1.13.14");
  await applyWith([{ machine: { features: { kubePrism: { port: 7446 } } } }]);
  await expect(applyWith([{ machine: { features: { diskQuotaSupport: false } } }])).rejects.toThrow(
    "immediate mode",
  );
});

it("returns a kubeconfig before the bootstrap", async () => {
  await world.apply("vps0");
  expect(world.api.kubernetesAccess(world.target("vps0")).clusterName).toBe("hybrid");
});
