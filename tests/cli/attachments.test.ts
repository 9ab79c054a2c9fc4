import { detachAll, settleSites, showRestarts } from "../../cli/commands/recover/attachments";
import { hetznerObjects } from "../../cli/commands/destroy/hetzner";
import { releaseDisks } from "../../cli/commands/restore/nodes";
import type { NodeContext } from "../../cli/deploy/nodes/context";
import { attachments } from "../../cli/health/doctor/attachments";
import { claimsWithoutRoom } from "../../cli/health/doctor/space";
import { reservedGuest } from "../../cli/health/doctor/volumes";
import { attachmentsPath } from "../../cli/stack/cluster/objects";
import { extended } from "../../cli/stack/context";
import { volumeServer } from "../../cli/stack/vendors/hetzner";
import { recordName } from "../../config/run/restoreRun";
import { reservedVmId } from "../../config/checks/nodes/reservedVmId";
import { judgeFindings } from "../../config/checks/common/judgeFindings";
import { type JsonObject, valueAt } from "../../base/json";
import { messageOf } from "../../base/messageOf";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { csiDrivers } from "../../config/model/storage/volumeClasses";
import type { Site } from "../../config/sections/settings";
import { onSite } from "../../config/names/siteLabel";
import { csiDriver } from "../../simulation/csiDrivers";
import { imageIdOf } from "../../simulation/hetzner/catalogue";
import { HetznerCloud } from "../../simulation/hetzner/cloud";
import { powerOff } from "../../simulation/hetzner/serverActions";
import { createServer } from "../../simulation/hetzner/servers";
import { type ServedVendors, serveVendors } from "../../simulation/http/serveVendors";
import { ProxmoxCluster } from "../../simulation/proxmox/cluster";
import { atlas, hostsSetting } from "../../simulation/proxmox/home";
import { ownerPrivilegesSetting } from "../../simulation/proxmox/permissions";
import { attachVolume } from "../../simulation/proxmox/vmDisks";
import { startVm, stopVm } from "../../simulation/proxmox/vmPower";
import { createVm, updateVm } from "../../simulation/proxmox/vms";
import { copyVolume, disksOf, getVolume } from "../../simulation/proxmox/volumes";
import { changeSetting } from "../../simulation/settings";
import { Store } from "../../simulation/store";
import { closeFakes, deployedProject, FakeCluster, fakeProject } from "../support/fakeCluster";
import { fakeContext, fakeMachine, hetznerAt } from "../support/runHybrid";
import { prodNodes, settings } from "../support/settings";

/* `make drill NAME=attachments` runs the commands with Kubernetes's attach controller. */

const token = "hybrid@pve!pulumi=0";
let [world, vendors, api, context] = [] as unknown as [
  Store,
  ServedVendors,
  FakeCluster,
  NodeContext,
];
/** The volumes that a node reports as mounted; undefined if it is silent. */
let mounted: readonly string[] | undefined;
let switchOff: () => void;
let afterRead: () => void;

function addVm(name: string, vmId: number): void {
  createVm(new ProxmoxCluster(world), { vmId, node: "atlas", settings: { name }, disks: [] });
  startVm(new ProxmoxCluster(world), vmId);
}

function inState(type: string, name: Site, id: number): readonly object[] {
  api.set(`/api/v1/nodes/${name}`, { metadata: { labels: onSite(name) } });
  return [
    { type: resourceType.talosNode, urn: name, outputs: { address: "127.0.0.1" } },
    { type, urn: `urn::hybrid::${type}::${name}`, parent: name, id: `${id}` },
  ];
}

beforeEach(async () => {
  [world, api, mounted] = [new Store(fakeProject({})), await FakeCluster.start(), []];
  vendors = await serveVendors(world, {
    hetznerTokens: { [token]: "read and write" },
    proxmoxTokens: [token],
  });
  const cloud = new HetznerCloud(world);
  const imageId = imageIdOf(cloud, "ubuntu-24.04");
  const [own = 0] = ["vps", "other"].map(
    (name) => createServer(cloud, { name, imageId, location: "fsn1", serverType: "cx23" }).id,
  );
  addVm("home", 200);
  addVm("other", 300);
  switchOff = () => [powerOff(cloud, own), stopVm(new ProxmoxCluster(world), 200)];
  afterRead = () => undefined;
  const talosctl = ([verb]: readonly string[]) => {
    if (verb === "reboot") mounted &&= [];
    const lines = mounted?.map((name) => `/dev/sdb /pods/0/kubernetes.io~csi/${name}/mount ext4`);
    afterRead();
    return lines ? { stdout: ["proc /proc proc", ...lines].join("\n") } : { code: 1 };
  };
  const base = fakeContext(
    { directory: deployedProject(api), stack: "main" },
    fakeMachine({ programs: { talosctl }, pauseSeconds: 200 }),
  );
  context = extended(base, {
    resources: [
      ...inState(resourceType.server, "vps", own),
      ...inState(resourceType.homeVm, "home", 200),
    ],
    nodes: [],
    controlPlanes: [],
    administrator: () => Promise.resolve(context),
    state: { outputs: () => Promise.resolve({ kubeconfig: "" }) },
    hetzner: hetznerAt(vendors.hetzner, token),
    proxmox: base.proxmox.withLogin({ endpoint: vendors.proxmox, insecure: true, token }),
  }) as unknown as NodeContext;
});

afterEach(() => {
  vendors.close();
  world.close();
  closeFakes();
});

/** The volume of an application, whose disk the vendor has attached. */
function held(site: Site, app: string, node: string = site) {
  const [name, driver] = [`pvc-${app}`, csiDrivers[site]];
  const model = csiDriver(world, driver);
  const volumeHandle = model?.create(name, 10, node, "local-zfs") ?? "";
  const device = model?.attach(volumeHandle, node) ?? {};
  const spec = { csi: { driver, volumeHandle }, claimRef: { namespace: app, name: "data" } };
  api.set(`/api/v1/persistentvolumes/${name}`, { spec });
  return {
    volume: { metadata: { name }, spec },
    device,
    snapshot: Buffer.from(
      `${driver}\u0012${String.fromCodePoint(volumeHandle.length)}${volumeHandle}"`,
    ),
    isAttached: () => model?.diskAt(node, device) !== undefined,
    record: (attachmentMetadata: JsonObject = device) => {
      api.set(`${attachmentsPath}/${app}`, {
        spec: { nodeName: site, source: { persistentVolumeName: name } },
        status: { attached: true, attachmentMetadata },
      });
    },
  };
}

const findings = async (): Promise<readonly string[]> =>
  (await attachments.run(context)).map(({ outcome, subject }) => `${outcome} ${subject}`);

describe.each(["vps", "home"] as const)("a disk at %s", (site) => {
  it("is detached after its unmount, and those with a record or without a handle stay", async () => {
    const disks = [held(site, "a"), held(site, "b"), held(site, "c")] as const;
    disks[1].record();
    await releaseDisks(context, [disks[0].volume, disks[1].volume]);
    expect(disks.map((one) => one.isAttached())).toEqual([false, true, true]);
  });

  it.each([
    ["has it mounted", ["pvc-a"]],
    ["is silent", undefined],
  ])("stays while its node %s, until that is off", async (_, mounts) => {
    const { volume, isAttached } = held(site, "a");
    mounted = mounts;
    await expect(releaseDisks(context, [volume])).rejects.toThrow("its disks stay attached");
    expect(isAttached()).toBe(true);
    switchOff();
    await releaseDisks(context, [volume]);
    expect(isAttached()).toBe(false);
    expect(valueAt(api.objects.get(`/api/v1/nodes/${site}`), "spec", "unschedulable")).toBeFalsy();
  });

  it("is never taken from a machine of another cluster", async () => {
    const { volume, snapshot, isAttached } = held(site, "a", "other");
    await expect(releaseDisks(context, [volume])).rejects.toThrow("no node of this stack");
    await expect(detachAll(context, site, snapshot)).rejects.toThrow("no node of this stack");
    expect(isAttached()).toBe(true);
  });

  it("is known by its handle in a snapshot, and detached after a reboot", async () => {
    const [own, other] = [held(site, "a"), held(site, "b", "other")];
    mounted = ["pvc-a"];
    await detachAll(context, site, own.snapshot);
    expect([mounted, own.isAttached(), other.isAttached()]).toEqual([[], false, true]);
  });
});

it("stops a restore of etcd at an unknown disk in a slot, and leaves it there", async () => {
  const [own, unknown] = [held("home", "a"), held("home", "b")];
  await expect(detachAll(context, "home", own.snapshot)).rejects.toThrow("detach scsi2");
  expect(unknown.isAttached()).toBe(true);
});

describe("a copy of a disk", () => {
  const uid = "0a1b2c3d-0000-4000-8000-0a1b2c3d4e5f";
  const newerClaim = {
    type: resourceType.claim,
    outputs: { metadata: { uid }, spec: { storageClassName: "proxmox" } },
  };
  const noHandles = Buffer.from("");
  const withClaim = (): NodeContext =>
    extended(context, { resources: [...context.resources, newerClaim] }) as NodeContext;
  const disksIn = (vmId: number): readonly string[] =>
    disksOf(new ProxmoxCluster(world), vmId).map(({ id }) => id);

  /** Attaches a copy of the claim's disk on another datastore to a VM. */
  function attachCopy(vmId: number): string {
    const tank = { id: "tank", type: "zfspool", contents: ["images"], sizeGiB: 100 } as const;
    changeSetting(world, hostsSetting, [{ ...atlas, datastores: [...atlas.datastores, tank] }]);
    const proxmox = new ProxmoxCluster(world);
    const source = getVolume(proxmox, `local-zfs:vm-9999-pvc-${uid}`);
    return attachVolume(proxmox, copyVolume(proxmox, source, { datastoreId: tank.id }).id, vmId).id;
  }

  it.each(["the snapshot", "the state"])("stays in another VM if %s has the disk", async (who) => {
    const { snapshot, isAttached } = held("home", uid);
    const copy = attachCopy(300);
    await detachAll(withClaim(), "home", who === "the state" ? noHandles : snapshot);
    expect([isAttached(), disksIn(300)]).toEqual([false, [copy]]);
  });

  it.each(["the snapshot", "the state"])("is no disk that %s has", async (who) => {
    const { snapshot } = held("home", uid);
    const copy = attachCopy(200);
    await expect(
      detachAll(withClaim(), "home", who === "the state" ? noHandles : snapshot),
    ).rejects.toThrow(`neither the snapshot nor the state has ${copy}`);
    expect(disksIn(200)).toEqual([copy]);
  });

  it("is not the disk of the same datastore on another host", async () => {
    const { snapshot, isAttached } = held("home", uid, "other");
    const elsewhere = Buffer.from(snapshot.toString().replace("/atlas/", "/titan/"));
    expect(elsewhere).not.toEqual(snapshot);
    await detachAll(withClaim(), "home", elsewhere);
    expect(isAttached()).toBe(true);
  });

  it("stops the command in the slot of the disk, before any change", async () => {
    const { volume, record } = held("home", uid);
    csiDriver(world, csiDrivers.home)?.detach(volume.spec.csi.volumeHandle, "home");
    const copy = attachCopy(200);
    record();
    await expect(settleSites(context, true)).rejects.toThrow(
      `has ${copy}, which only has the name`,
    );
    expect([disksIn(200), api.changes]).toEqual([[copy], []]);
  });
});

it("goes on as soon as a silent node is switched off", async () => {
  const { volume, isAttached } = held("home", "a");
  mounted = undefined;
  afterRead = switchOff;
  await releaseDisks(context, [volume]);
  expect(isAttached()).toBe(false);
});

it("does not advise to switch off the only control plane", async () => {
  const { volume } = held("vps", "a");
  mounted = undefined;
  await expect(releaseDisks(context, [volume])).rejects.toThrow("switch the server vps off");
  const alone = extended(context, { controlPlanes: [{ name: "vps" }] }) as unknown as NodeContext;
  await expect(releaseDisks(alone, [volume])).rejects.toThrow("restart the server vps at Hetzner");
});

it.each([
  ["members", [] as string[]],
  ["unreachable", ["DELETE volumeattachments/a"]],
])(
  "takes a node that the vendor does not list for gone, unless Talos runs: %s",
  async (kind, ended) => {
    const { volume } = held("home", "a");
    csiDriver(world, csiDrivers.home)?.detach(volume.spec.csi.volumeHandle, "home");
    api.set(`${attachmentsPath}/a`, {
      spec: { nodeName: "hidden", source: { persistentVolumeName: "pvc-a" } },
      status: { attached: true },
    });
    const stack = extended(context, {
      nodes: [{ name: "hidden", address: "127.0.0.1" }],
      clients: { listEtcdMembers: () => Promise.resolve({ kind }) },
    }) as unknown as NodeContext;
    const message = await releaseDisks(stack, [volume]).then(() => "", messageOf);
    expect(message.includes("hidden runs, but")).toBe(ended.length === 0);
    expect(api.changes.filter((change) => change.startsWith("DELETE"))).toEqual(ended);
  },
);

it("names a GPU node that a restore of etcd can restart, unless it is off", async () => {
  const { snapshot } = held("home", "a");
  const said: string[] = [];
  const stack = extended(context, {
    settings: { ...context.settings, nodes: [{ ...prodNodes.homeGpu0, name: "home" }] },
    progress: { say: (line: string) => said.push(line) },
  }) as unknown as NodeContext;
  await showRestarts(stack, snapshot);
  expect(said).toEqual([
    "These nodes can restart: home",
    expect.stringContaining("home: its GPU may hang"),
  ]);
  switchOff();
  await showRestarts(stack, snapshot);
  expect(said).toHaveLength(2);
});

it("does not take a guest for a node by its ID alone", async () => {
  const { volume } = held("home", "a");
  updateVm(new ProxmoxCluster(world), 200, { name: "successor" });
  await expect(releaseDisks(context, [volume])).rejects.toThrow("no node of this stack");
});

it("keeps the owner's cordon, and takes the finalizer before the pod and the record after it", async () => {
  const { volume, record } = held("home", "a");
  record({ lun: "2" });
  api.set("/api/v1/nodes/home", { spec: { unschedulable: true } });
  const spec = { volumes: [{ persistentVolumeClaim: { claimName: "data" } }] };
  for (const name of ["a", "b"]) api.set(`/api/v1/namespaces/${name}/pods/${name}`, { spec });
  await releaseDisks(context, [volume]);
  expect(api.changes).toEqual([
    "PATCH volumeattachments/a",
    "DELETE pods/a",
    "PATCH volumeattachments/a",
    "DELETE volumeattachments/a",
  ]);
});

it("keeps the records of exchanged disks while one is mounted, so that the next run finds them", async () => {
  const [a, b] = [held("home", "a"), held("home", "b")];
  a.record(b.device);
  b.record(a.device);
  mounted = ["pvc-b"];
  await expect(settleSites(context, true)).rejects.toThrow("its disks stay attached");
  expect(await context.cluster.list(attachmentsPath)).toHaveLength(2);
  expect([a.isAttached(), b.isAttached()]).toEqual([true, true]);
  mounted = [];
  expect(await settleSites(context, true)).toBe(0);
  expect(await findings()).toEqual(["ok home", "ok vps"]);
});

it("does not repeat a refused detachment once the disk is mounted again", async () => {
  const { volume, isAttached } = held("home", "a");
  const attempts = () => vendors.requests.filter(({ method }) => method === "PUT");
  changeSetting(world, ownerPrivilegesSetting, ["VM.Audit"]);
  afterRead = () => {
    if (attempts().length > 0) mounted = ["pvc-a"];
  };
  await expect(releaseDisks(context, [volume])).rejects.toThrow("one is mounted again");
  expect(isAttached()).toBe(true);
});

it("changes nothing while another run renews its lease", async () => {
  const { isAttached } = held("home", "a");
  api.answer = ({ path }) =>
    path.endsWith(`/leases/${recordName}`)
      ? { spec: { holderIdentity: "other-laptop 1", renewTime: `${api.requests.length}` } }
      : undefined;
  await expect(settleSites(context, true)).rejects.toThrow("another command");
  expect([isAttached(), api.changes]).toEqual([true, []]);
});

it("settles the VPS although home is unknown, and fails", async () => {
  const disks = [held("home", "a"), held("vps", "b")];
  changeSetting(world, ownerPrivilegesSetting, []);
  expect(await settleSites(context, true)).toBe(1);
  expect(disks.map((one) => one.isAttached())).toEqual([true, false]);
});

it("finds a disk that a second VM has too", async () => {
  const { volume, record } = held("home", "a");
  const model = csiDriver(world, csiDrivers.home);
  record();
  model?.attach(volume.spec.csi.volumeHandle, "other");
  expect(await findings()).toEqual(["problem a/data", "ok vps"]);
  model?.detach(volume.spec.csi.volumeHandle, "other");
  expect(await findings()).toEqual(["ok home", "ok vps"]);
});

it("leaves no record that Kubernetes has created while the pod ended", async () => {
  const { volume, record } = held("home", "a");
  const spec = { volumes: [{ persistentVolumeClaim: { claimName: "data" } }] };
  api.set("/api/v1/namespaces/a/pods/a", { spec });
  api.afterChange = (_, path) => {
    if (path.includes("/pods/")) record();
  };
  await releaseDisks(context, [volume]);
  expect(await findings()).toEqual(["ok home", "ok vps"]);
});

describe("the doctor", () => {
  it("reports exchanged slots and a missing record, and only reads", async () => {
    const [a, b] = [held("home", "a"), held("home", "b")];
    for (const one of [a, b]) one.record();
    expect(await findings()).toEqual(["ok home", "ok vps"]);
    a.record(b.device);
    b.record(a.device);
    held("vps", "c");
    expect(await findings()).toEqual(["problem a/data", "problem b/data", "problem c/data"]);
    expect([...api.changes, ...vendors.requests.filter(({ method }) => method !== "GET")]).toEqual(
      [],
    );
  });

  it("does not know the attachments with a token that sees no VM", async () => {
    held("home", "a");
    changeSetting(world, ownerPrivilegesSetting, []);
    expect(await findings()).toEqual(["unknown home", "ok vps"]);
  });

  it("warns of a guest with the ID of the disks", async () => {
    expect(await reservedGuest.run(context)).toMatchObject([{ outcome: "ok" }]);
    addVm("template", 9_999);
    expect(await reservedGuest.run(context)).toMatchObject([{ outcome: "warning" }]);
  });

  it.each([
    [4_000, "other", 0],
    [4_001, "other", 1],
    [4_001, "photos", 0],
  ])("warns of %i GiB beside the disk of %s %i times", async (size, namespace, count) => {
    const apps = [
      {
        name: "photos",
        image: "a:1",
        site: "home" as const,
        user: 1_000,
        volumes: { "/data": size },
      },
    ];
    const found = await claimsWithoutRoom(
      { proxmox: context.proxmox, settings: settings({ apps }) },
      () => Promise.resolve([{ metadata: { namespace, name: "data" } }]),
    );
    expect(found.map(({ seen }) => seen)).toEqual(
      Array(count).fill(
        "a new volume of 4001 GiB gets no disk, because local-zfs has 4000 GiB free",
      ),
    );
  });
});

it("refuses the ID of the disks for a node, unless its VM exists", () => {
  const problems = reservedVmId({ nodes: [{ site: "home", vmId: 9_999 }] });
  const isWarning = (vmId: number): boolean =>
    judgeFindings(problems, {
      readState: () => [{ type: resourceType.homeVm, inputs: { vmId } }],
    })[0]?.isWarning === true;
  expect([9_999, 99_990].map(isWarning)).toEqual([true, false]);
});

it("reads the server of a Hetzner volume from either field, and never guesses it", async () => {
  const answers = [{ server: 7 }, { assignee: { type: "server", id: 7 } }, { assignee: null }, {}];
  expect(answers.map((one) => volumeServer.safeParse(one).data?.server)).toEqual([
    7,
    7,
    null,
    undefined,
  ]);
  held("vps", "a");
  const { volumes, servers } = await hetznerObjects(context.hetzner);
  expect(volumes).toMatchObject([{ name: "pvc-a", server: servers[0]?.id }]);
});
