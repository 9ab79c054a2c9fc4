import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { textAt } from "../../../../base/json";
import { readStatus } from "../../../../lab/supervisor/status";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { disableProtections } from "../../../../simulation/hetzner/protection";
import { powerOff, powerOn } from "../../../../simulation/hetzner/serverActions";
import { deleteServer } from "../../../../simulation/hetzner/servers";
import { attachVolume } from "../../../../simulation/hetzner/volumes";
import { ProxmoxCluster } from "../../../../simulation/proxmox/cluster";
import { atlas, hostsSetting } from "../../../../simulation/proxmox/home";
import { freeGiB } from "../../../../simulation/proxmox/volumes";
import { changeSetting } from "../../../../simulation/settings";
import {
  deployFirst,
  type Estate,
  initStack,
  objectsOf,
  proxmoxToken,
  withEstate,
} from "../../grounds/cluster/estate";
import { app, up } from "../../grounds/cluster/home";
import { backupTools, type Declaration } from "../../harness/declaration";
import { checkEnd, requireEnd } from "../../harness/hybrid";
import { stepOf } from "../../harness/runbooks/page";
import { etcdRestore, talosRestore } from "../../harness/runbooks/services";
import { controlPlane, MarkedCluster, vm, worker } from "./markedCluster";

const doctor = ["doctor", "--only", "attachments"];
const recover = ["recover", "--attachments", "--yes"];
const datastore = "local-zfs";

const serverOf = ({ world }: MarkedCluster, node: string): [HetznerCloud, number] => {
  const cloud = new HetznerCloud(world);
  return [cloud, cloud.all("server").find(({ name }) => name === node)?.id ?? 0];
};

async function deploy(estate: Estate, cluster: MarkedCluster): Promise<void> {
  const { context, owner } = cluster;
  const host = (number: number): string => `${context.stage.lab.networks.homePrefix}.${number}`;
  const apps = [
    app("shop", { site: "vps", volumes: { "/data": 10 } }),
    ...["wiki", "notes"].map((name) => app(name, { volumes: { "/data": 5 } })),
  ];
  await initStack(estate, owner, { shape: "one-vps", sections: { apps } });
  owner.edit((file) => {
    const proxmox = {
      endpoint: estate.vendors.proxmox,
      insecure: true,
      node: atlas.name,
      diskDatastore: datastore,
      volumeDatastore: datastore,
    };
    const home = {
      lanCidr: `${host(0)}/24`,
      gateway: host(254),
      nameservers: [host(254)],
      proxmox,
    };
    file.setIn(["config", "hybrid:sites", "home"], home);
    file.setIn(["config", "hybrid:policy", "budget"], { totalEuros: 200, vpsEuros: 200 });
    for (const node of [
      { name: worker, site: "vps", serverType: "cx33" },
      { name: vm, site: "home", address: host(10), vmId: 200, cores: 4, memoryMiB: 8_192 },
    ])
      file.addIn(["config", "hybrid:nodes"], { ...node, role: "worker" });
  });
  await cluster.type("hybrid secret set proxmoxApiToken", proxmoxToken(1));
  await deployFirst(estate, owner);
  await cluster.mark();
  context.check("marked disks", [...cluster.disks.keys()].toSorted(), ["notes", "shop", "wiki"]);
}

const attachmentsOf = async ({ owner, disks }: MarkedCluster, name: string) =>
  (await objectsOf(owner, "VolumeAttachment", "storage.k8s.io/v1")).filter(
    (one) => textAt(one, "spec", "source", "persistentVolumeName") === disks.get(name)?.volume,
  );

const scale = (name: string, count: number): string =>
  `kubectl -n ${name} scale deployment --all --replicas=${count}`;

async function stop(cluster: MarkedCluster, name: string): Promise<void> {
  await cluster.type(scale(name, 0));
  await cluster.context.eventually(`attachments of ${name}`, [], () =>
    attachmentsOf(cluster, name),
  );
}

/** Their order decides the slots of their disks. */
async function restart(cluster: MarkedCluster, ...names: readonly string[]): Promise<void> {
  for (const name of names) await stop(cluster, name);
  for (const name of names) {
    await cluster.type(scale(name, 1));
    await cluster.context.eventually(`${name} reads`, name, () => cluster.reads(name));
  }
}

async function moveShopFrom(cluster: MarkedCluster, node: string): Promise<void> {
  await cluster.type(`kubectl cordon ${node}`);
  await restart(cluster, "shop");
  await cluster.type(`kubectl uncordon ${node}`);
}

/** The runbook up to the reset, after the slots have changed. The simulated Talos sends no events to wait for. */
async function resetEtcd(cluster: MarkedCluster): Promise<void> {
  await restart(cluster, "notes", "wiki");
  await cluster.type(`${etcdRestore.raise}\n${talosRestore.reset} --wait=false`);
  await cluster.context.eventually(
    "the control plane",
    "idle",
    () => readStatus(cluster.world.directory)?.phase,
  );
}

async function bootstrapAlone(cluster: MarkedCluster): Promise<void> {
  const { context, owner } = cluster;
  await moveShopFrom(cluster, controlPlane);
  await restart(cluster, "wiki", "notes");
  await cluster.type('talosctl -n "$NODE_ADDRESS" etcd snapshot "$WORK/etcd.snapshot"');
  const snapshot = ["--snapshot", path.join(cluster.world.directory, "etcd.snapshot")];
  checkEnd(context, await owner.hybrid([...recover, ...snapshot]), 1, "has etcd data");
  await resetEtcd(cluster);
  const { address } = cluster.machine(vm);
  await cluster.type(`talosctl -e ${address} -n ${address} reboot --wait=false`);
  await context.eventually("the mounts after its reboot", "proc /proc proc\n", () =>
    cluster.type(`talosctl -e ${address} -n ${address} read /proc/mounts`),
  );
  cluster.bootstrap();
  await context.eventually("wiki and notes read each other's markers", ["notes", "wiki"], () =>
    ["wiki", "notes"].map((name) => cluster.reads(name)),
  );
  checkEnd(context, await owner.hybrid(doctor), 1, "wiki/data", "notes/data", "scsi1");
  requireEnd(context, await owner.hybrid(recover), 0);
  await cluster.eachReadsItsOwn();
}

async function restoreEtcd(cluster: MarkedCluster): Promise<void> {
  const { context } = cluster;
  await moveShopFrom(cluster, worker);
  await resetEtcd(cluster);
  const log = path.join(cluster.world.directory, "recover.log");
  context.runSteps.add("attachments#detach");
  const command = `${stepOf("attachments#detach")} >${log} 2>&1 || { cat ${log}; exit 1; }`;
  const bootstrap = async (): Promise<void> => {
    const isDue = (): boolean =>
      existsSync(log) && readFileSync(log).includes("Bootstrap etcd now");
    await context.eventually("it asks for the bootstrap", true, isDue);
    context.check(
      "mounts",
      [...cluster.disks.keys()].filter((name) => cluster.reads(name)),
      [],
    );
    cluster.bootstrap();
  };
  await Promise.all([cluster.type(command, "yes\n"), bootstrap()]);
  const output = readFileSync(log, "utf8");
  context.measure("its output", `\n${output}`);
  // Only a restart of its pod would have ended a wrong mount.
  context.check("it had to restart pods", output.includes("Restart the pods"), false);
  await cluster.eachReadsItsOwn();
  await cluster.follow("compare");
}

async function loseWorker(cluster: MarkedCluster): Promise<void> {
  const { context, owner } = cluster;
  await moveShopFrom(cluster, controlPlane);
  powerOff(...serverOf(cluster, worker));
  await context.eventually("the next pod waits for the disk", true, async () =>
    (await objectsOf(owner, "Pod")).some(
      (pod) =>
        pod.metadata["namespace"] === "shop" && textAt(pod, "spec", "nodeName") === controlPlane,
    ),
  );
  checkEnd(context, await owner.hybrid(["status"]), 1, "out-of-service=nodeshutdown:NoExecute");
  context.check("shop reads", cluster.reads("shop"), "");
  await cluster.follow("out-of-service");
  await context.eventually("shop has moved", "shop", () => cluster.reads("shop", controlPlane));
  powerOn(...serverOf(cluster, worker));
  await cluster.type(`kubectl wait --for=condition=Ready node/${worker}`);
  await cluster.follow("in-service");
}

/** The state in which a new cluster finds the disk. */
async function holdDisk(cluster: MarkedCluster): Promise<void> {
  const { context, owner } = cluster;
  await stop(cluster, "shop");
  const [cloud, server] = serverOf(cluster, worker);
  attachVolume(cloud, Number(cluster.disks.get("shop")?.id), server);
  await cluster.type(`kubectl cordon ${worker}\n${scale("shop", 1)}`);
  await context.eventually("Hetzner refuses", "volume is already attached to a server", async () =>
    textAt((await attachmentsOf(cluster, "shop"))[0], "status", "attachError", "message"),
  );
  requireEnd(context, await owner.hybrid(recover), 0, "Kubernetes has no record");
  await context.eventually("shop starts", "shop", () => cluster.reads("shop", controlPlane));
  await cluster.type(`kubectl uncordon ${worker}`);
}

async function loseControlPlane(cluster: MarkedCluster): Promise<void> {
  const { context, owner } = cluster;
  await moveShopFrom(cluster, controlPlane);
  disableProtections(new HetznerCloud(cluster.world));
  deleteServer(...serverOf(cluster, controlPlane));
  owner.edit((file) => {
    file.setIn(["config", "hybrid:apps", 0, "node"], controlPlane);
  });
  const end = await owner.hybrid(["restore", "--yes"]);
  context.measure("its output", `\n${end.output}`);
  requireEnd(context, end, 0, "detaching shop/data", "main: restored");
  await cluster.eachReadsItsOwn();
  context.check("shop has moved", cluster.reads("shop", controlPlane), "shop");
}

async function lackRoom(cluster: MarkedCluster): Promise<void> {
  const { context, owner, world } = cluster;
  const sizeGiB =
    150 - freeGiB(new ProxmoxCluster(world), atlas.name, { id: datastore, sizeGiB: 0 });
  const datastores = atlas.datastores.map((one) => ({ ...one, sizeGiB }));
  changeSetting(world, hostsSetting, [{ ...atlas, datastores }]);
  owner.edit((file) => {
    file.addIn(["config", "hybrid:apps"], app("photos", { volumes: { "/data": 200 } }));
  });
  const makeRoom = async (): Promise<void> => {
    await context.eventually("the scheduler refuses", true, async () =>
      JSON.stringify(await objectsOf(owner, "Pod")).includes("enough free storage"),
    );
    checkEnd(context, await owner.hybrid(["status"]), 1, "needs 200Gi free on local-zfs");
    changeSetting(world, hostsSetting, [atlas]);
  };
  const [end] = await Promise.all([owner.hybrid(up(true)), makeRoom()]);
  checkEnd(context, end, 0, "200 GiB gets no disk, because local-zfs has 150");
  await cluster.mark();
  context.check("with room, photos reads", cluster.reads("photos"), "photos");
}

async function rotateToken(cluster: MarkedCluster): Promise<void> {
  const proxmox = new ProxmoxCluster(cluster.world);
  const observe = async (): Promise<readonly string[]> => [
    JSON.stringify(proxmox.all("token")),
    await cluster.type("kubectl -n csi-proxmox get replicasets -o name"),
    JSON.stringify(proxmox.all("acl")),
  ];
  const before = await observe();
  await cluster.follow("csi-token");
  const changed = (await observe()).map((one, index) => one !== before[index]);
  cluster.context.check("changes of token, driver and grants", changed, [true, true, false]);
}

const steps = {
  "the fault: etcd is restored, and no disk is detached": bootstrapAlone,
  "etcd is restored as in the runbook": restoreEtcd,
  "a VPS with a volume is off": loseWorker,
  "the fault: a server holds a disk without a record": holdDisk,
  "a new cluster takes the disks from the survivors": loseControlPlane,
  "a claim is larger than the free space": lackRoom,
  "the token of Proxmox CSI is rotated": rotateToken,
};

export const attachments: Declaration = {
  name: "attachments",
  description:
    "each application has its own disk after a restore of etcd, a dead VPS and a new cluster",
  tools: [...backupTools, "etcdctl", "etcdutl"],
  run: (context) =>
    withEstate(context, async (estate) => {
      const cluster = new MarkedCluster(context, estate.newLaptop());
      await context.step("two VPS and a VM", () => deploy(estate, cluster));
      for (const [name, step] of Object.entries(steps))
        await context.step(name, () => step(cluster));
    }),
};
