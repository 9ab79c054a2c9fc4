import type { JsonObject } from "../../base/json";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { recordPath } from "../../config/run/restoreRun";
import type { StateResource } from "../../base/pulumi/state";
import { csiDrivers } from "../../config/model/storage/volumeClasses";
import { Faults } from "../../simulation/faults";
import { reversedListsSetting } from "../../simulation/http/proxmox";
import { ProxmoxCluster } from "../../simulation/proxmox/cluster";
import { atlas, type Datastore, hostsSetting } from "../../simulation/proxmox/home";
import type { Volume } from "../../simulation/proxmox/objects";
import { attachVolume } from "../../simulation/proxmox/vmDisks";
import { createVm, deleteVm } from "../../simulation/proxmox/vms";
import { allocate, copyVolume, keyOf } from "../../simulation/proxmox/volumes";
import { changeSetting } from "../../simulation/settings";
import { closeFakes, FakeCluster, fakeProject, fakeStackFile } from "../support/fakeCluster";
import { pulumiProgram, stateText } from "../support/fakePulumi";
import { type CommandResult, runHybrid } from "../support/runHybrid";
import { homeNode, prodNodes } from "../support/settings";
import { tokens, useWorld } from "./init/vendors";

/* Whole commands on a Proxmox cluster with copies of disks. The drills `destroy-*` and `remove-app` use the real engine. */

const world = useWorld();
const proxmox = (): ProxmoxCluster => new ProxmoxCluster(world().store);
const apiToken = `hybrid@pve!pulumi=${tokens.proxmox}`;
const ownVm = 2_201;

let api: FakeCluster;
let claimsOfState: StateResource[];
/** Undefined until the first command. */
let state: string | undefined;
let hostOfSecondVm: string;

const pool = (id: string): Datastore => ({
  id,
  type: "zfspool",
  contents: ["images"],
  sizeGiB: 4_000,
});

beforeEach(async () => {
  [api, claimsOfState, state] = [await FakeCluster.start(), [], undefined];
  hostOfSecondVm = "boreas";
  const datastores = [
    ...atlas.datastores,
    pool("bulk"),
    pool("backup"),
    { ...pool("ceph"), isShared: true },
  ];
  // The stack has VMs on the first two.
  const hosts = ["atlas", "boreas", "offsite"].map((name) => ({ ...atlas, name, datastores }));
  changeSetting(world().store, hostsSetting, hosts);
  createVm(proxmox(), { vmId: ownVm, node: "atlas", settings: { name: "home-0" }, disks: [] });
});
afterEach(closeFakes);

const uid = (number: number): string => `00000000-0000-4000-8000-${`${number}`.padStart(12, "0")}`;

const resource = (types: string, name: string, more: object = {}): StateResource => ({
  urn: `urn:pulumi:main::hybrid::${types}::${name}`,
  type: types.split("$").at(-1) ?? "",
  id: name,
  custom: true,
  ...more,
});

/** A disk that this cluster has no record of. Its marker is `disk <number>`. */
const addDisk = (number: number, datastoreId = "local-zfs"): Volume =>
  allocate(proxmox(), {
    name: `pvc-${uid(number)}`,
    node: "atlas",
    datastoreId,
    sizeGiB: 1,
    ownerVmId: 9_999,
    attachedTo: null,
    marker: `disk ${number}`,
  });

/** The claim `app-<number>/data`, in the cluster and in the state. */
function addClaim(number: number): void {
  const metadata = { namespace: `app-${number}`, name: "data", uid: uid(number) };
  const claim = { metadata, spec: { storageClassName: "proxmox" } };
  api.set(`/api/v1/namespaces/app-${number}/persistentvolumeclaims/data`, claim);
  const types = `${resourceType.hybridCluster}$${resourceType.claim}`;
  claimsOfState.push(resource(types, `app-${number}`, { outputs: claim }));
}

function bind(number: number, { id, node }: Volume, name = `pvc-${uid(number)}`): void {
  const host = id.startsWith("ceph:") ? "" : node;
  const csi = { driver: csiDrivers.home, volumeHandle: `home/${host}/${id.replace(":", "/")}` };
  api.set(`/api/v1/persistentvolumes/${name}`, {
    metadata: { annotations: { "pv.kubernetes.io/provisioned-by": csiDrivers.home } },
    spec: { csi, claimRef: { namespace: `app-${number}`, name: "data" } },
  });
}

function addBound(number: number, datastoreId?: string): Volume {
  const disk = addDisk(number, datastoreId);
  addClaim(number);
  bind(number, disk);
  return disk;
}

/** @param place such as `boreas/bulk`, which also is the marker of the copy */
function addCopy(disk: Volume, place: string): Volume {
  const [node = "", datastoreId = ""] = place.split("/");
  return copyVolume(proxmox(), disk, { node, datastoreId, marker: place });
}

const lose = (disk: Volume): void => {
  proxmox().objects("volume").remove(keyOf(disk));
};

const markers = (): readonly unknown[] =>
  proxmox()
    .all("volume")
    .map(({ marker }) => marker);

function deployedState(): string {
  const login = { endpoint: world().proxmox, insecure: "true", apiToken };
  const provider = resource("pulumi:providers:proxmoxve", "home", { inputs: login });
  const kubernetes = resource(
    `${resourceType.hybridCluster}$${resourceType.kubernetesProvider}`,
    "cluster",
  );
  const node = resource(resourceType.talosNode, "home-0", { custom: false });
  return stateText([
    resource(resourceType.stack, "main", { outputs: { kubeconfig: api.kubeconfig } }),
    provider,
    resource(`${resourceType.hybridCluster}$talos:machine/bootstrap:Bootstrap`, "main"),
    ...api.resources,
    node,
    resource(`${resourceType.talosNode}$${resourceType.homeVm}`, "home-0", {
      id: `${ownVm}`,
      parent: node.urn,
      provider: `${provider.urn}::home`,
      inputs: { name: "home-0", nodeName: "atlas" },
    }),
    kubernetes,
    ...claimsOfState.map((claim) => ({ ...claim, provider: `${kubernetes.urn}::cluster` })),
  ]);
}

function hybrid(line: string, input = ""): Promise<CommandResult> {
  state ??= deployedState();
  const pulumi = pulumiProgram([{ name: "main" }], ([verb, noun], options) => {
    const secrets = { "hybrid:proxmoxApiToken": { secret: true, value: apiToken } };
    if (noun === "output") return { stdout: JSON.stringify({ kubeconfig: api.kubeconfig }) };
    if (verb === "config") return { stdout: JSON.stringify(secrets) };
    if (verb === "destroy" && proxmox().objects("vm").get(`${ownVm}`))
      deleteVm(proxmox(), ownVm, { destroysUnreferencedDisks: false });
    return { stdout: (state = options.input?.toString() ?? state ?? "") };
  });
  const moreVolumeDatastores = { bulk: "bulk", ceph: "ceph" };
  const second = homeNode({
    name: "home-1",
    address: "10.2.2.9",
    vmId: 2_209,
    host: hostOfSecondVm,
    quorumMember: true,
  });
  const stackFile = fakeStackFile({
    sites: { home: { proxmox: { endpoint: world().proxmox, moreVolumeDatastores } } },
    nodes: [...Object.values(prodNodes), second],
  });
  const directory = fakeProject({ "Pulumi.main.yaml": stackFile });
  const env = { HCLOUD_ENDPOINT: world().hetzner };
  return runHybrid(line, { directory, env, input, programs: { pulumi } });
}

const destroy = (): Promise<CommandResult> =>
  hybrid("destroy --skip-site vps --skip-backup --confirm hybrid");

/** What the check reports of Proxmox. */
async function doctor(check: string): Promise<string> {
  const { stdout, output } = await hybrid(`doctor --only ${check}`);
  return stdout.replaceAll(/\s+/g, " ") || output;
}

const openRestore: JsonObject = { data: { recovery: "{}" } };
const places = ["atlas/bulk", "atlas/backup", "boreas/local-zfs", "offsite/local-zfs"];

describe.each([false, true])("with reversed lists: %s", (isReversed) => {
  beforeEach(() => {
    changeSetting(world().store, reversedListsSetting, isReversed);
  });

  describe("'hybrid destroy'", () => {
    it("deletes the disks of its handles, and no copy and no disk of another stack", async () => {
      const disk = addBound(1);
      for (const place of places) addCopy(disk, place);
      addBound(2, "ceph");
      addDisk(3);
      const { code, output } = await destroy();
      expect(output).toMatch(/app-1\/data +1 GiB on local-zfs of atlas\n/);
      expect([code, output.includes("Not deleted")]).toEqual([3, false]);
      expect(markers()).toEqual([...places, "disk 3"]);
    });

    it("deletes the copy that a claim uses, and keeps the disk where its class points", async () => {
      addClaim(1);
      bind(1, addCopy(addDisk(1), "atlas/backup"));
      await destroy();
      expect(markers()).toEqual(["disk 1"]);
    });

    it("takes no copy for a disk that is gone", async () => {
      const disk = addBound(1);
      addCopy(disk, "boreas/local-zfs");
      lose(disk);
      addBound(2);
      await destroy();
      expect(markers()).toEqual(["boreas/local-zfs"]);
    });

    it("without the Kubernetes API, deletes the attached disk and no copy, also in a second run", async () => {
      const [attached, ambiguous] = [addBound(1), addBound(3)];
      attachVolume(proxmox(), attached.id, ownVm);
      addCopy(attached, "boreas/local-zfs");
      addCopy(ambiguous, "boreas/local-zfs");
      const staying = markers().slice(1);
      api.down.add(0);
      expect((await destroy()).output).toContain("warning: app-3/data: the Proxmox disks with");
      expect(markers()).toEqual(staying);
      expect((await destroy()).output).toContain("This command continues it");
      expect(markers()).toEqual(staying);
    });

    it("without the Kubernetes API, deletes the disk at the only place of its class", async () => {
      hostOfSecondVm = "atlas";
      const [disk, copies] = [addBound(1), ["atlas/bulk", "offsite/local-zfs"]];
      for (const place of copies) addCopy(disk, place);
      api.down.add(0);
      await destroy();
      expect(markers()).toEqual(copies);
    });

    it("without the Kubernetes API, keeps the copy of a lost disk on the host of another VM", async () => {
      const disk = addBound(1);
      addCopy(disk, "boreas/local-zfs");
      lose(disk);
      api.set(recordPath, openRestore);
      api.down.add(0);
      expect((await destroy()).output).toContain("warning: app-1/data: the Proxmox disks with");
      expect(markers()).toEqual(["boreas/local-zfs"]);
    });

    it("keeps each namesake of a claim that waits in a restore", async () => {
      addClaim(1);
      addCopy(addDisk(1), "atlas/backup");
      addBound(2);
      api.set(recordPath, openRestore);
      await destroy();
      expect(markers()).toEqual(["disk 1", "atlas/backup"]);
    });

    it("names a disk that Proxmox refuses to delete, and the next run deletes only that", async () => {
      addCopy(addBound(1), "boreas/local-zfs");
      const fault = { operation: "delete_volume", kind: "serverError", times: 1 } as const;
      new Faults(world().store).inject({ vendor: "proxmox", ...fault });
      const { code, stderr } = await destroy();
      expect([code, stderr]).toEqual([1, expect.stringContaining("on atlas: Proxmox VE does not")]);
      expect(markers()).toEqual(["disk 1", "boreas/local-zfs"]);
      await destroy();
      expect(markers()).toEqual(["boreas/local-zfs"]);
    });
  });

  describe("'hybrid doctor'", () => {
    it("advises to delete an orphan, and no copy of a disk that is in use", async () => {
      const disk = addBound(1);
      for (const place of places) addCopy(disk, place);
      addBound(2, "ceph");
      expect(await doctor("volumes")).toContain("copies of disks that are in use: 2");
      const orphans = [addDisk(3), addDisk(4, "ceph")].map(({ id }) => `pvesm free ${id}`);
      expect((await doctor("volumes")).match(/pvesm free \S+/g)).toEqual(orphans);
    });

    it.each<[string, (disk: Volume) => Volume | undefined]>([
      ["uses a copy", (disk) => addCopy(disk, "atlas/backup")],
      ["has lost its disk", (disk) => ({ ...disk, node: "boreas" })],
      ["has no PersistentVolume", () => undefined],
    ])("advises to keep the namesake of a claim that %s", async (_case, boundDiskOf) => {
      addClaim(1);
      const bound = boundDiskOf(addDisk(1));
      if (bound) bind(1, bound);
      const report = await doctor("volumes");
      expect(report).toContain("keep it: it can have the data of app-1/data");
      expect(report).not.toContain("pvesm");
    });

    it("takes a copy that another guest has attached for no disk of the cluster", async () => {
      const disk = addBound(1);
      createVm(proxmox(), { vmId: 300, node: "boreas", settings: { name: "test" }, disks: [] });
      attachVolume(proxmox(), addCopy(disk, "boreas/local-zfs").id, 300);
      expect(await doctor("attachments")).not.toContain("VM 300");
      attachVolume(proxmox(), addBound(2, "ceph").id, 300);
      expect(await doctor("attachments")).toContain("app-2/data");
    });
  });
});

it("'hybrid app purge' leaves a disk that another PersistentVolume also uses", async () => {
  const disk = addDisk(1);
  bind(1, disk);
  bind(2, disk, "moved");
  addClaim(1);
  claimsOfState = [];
  const changes: unknown[] = [];
  api.afterChange = ({ method, body }, path) => {
    if (path.includes("/persistentvolume"))
      changes.push([method, method === "PATCH" ? body : path]);
  };
  const { output } = await hybrid("app purge app-1 --keep-backups", "yes\n");
  expect(output).toContain("without its disk, which the volume moved also uses");
  // With the policy Delete, the end of the claim would delete the disk.
  expect(changes).toEqual([
    ["PATCH", { spec: { persistentVolumeReclaimPolicy: "Retain" } }],
    ["DELETE", `/api/v1/namespaces/app-1/persistentvolumeclaims/data`],
    ["DELETE", `/api/v1/persistentvolumes/pvc-${uid(1)}`],
  ]);
});

it("tells 100 disks from their copies", async () => {
  for (let number = 1; number <= 100; number++) addCopy(addBound(number), "boreas/local-zfs");
  expect(await doctor("volumes")).toContain("copies of disks that are in use: 100");
  await destroy();
  expect(markers()).toEqual(Array<string>(100).fill("boreas/local-zfs"));
});
