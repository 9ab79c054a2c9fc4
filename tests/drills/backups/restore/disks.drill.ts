import { namespaceOf } from "../../../../cli/stack/cluster/objects";
import { readStackFile } from "../../../../platform/stackFile/stackFile";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { disableProtections } from "../../../../simulation/hetzner/protection";
import { deleteServer } from "../../../../simulation/hetzner/servers";
import { reversedListsSetting } from "../../../../simulation/http/proxmox";
import { Outages } from "../../../../simulation/outages";
import { ProxmoxCluster } from "../../../../simulation/proxmox/cluster";
import { atlas } from "../../../../simulation/proxmox/home";
import { machineIdOf, startVm, stopVm } from "../../../../simulation/proxmox/vmPower";
import { getVm } from "../../../../simulation/proxmox/vms";
import { changeSetting } from "../../../../simulation/settings";
import {
  deployFirst,
  type Estate,
  fieldOf,
  initStack,
  objectsOf,
  proxmoxToken,
  volumeOf,
  withEstate,
} from "../../grounds/cluster/estate";
import { app, up } from "../../grounds/cluster/home";
import { putBackup } from "../../grounds/cluster/snapshot";
import { programOf } from "../../grounds/daemons/prerequisites";
import { backupTools, type Declaration } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { checkEnd, type Conversation, requireEnd } from "../../harness/hybrid";
import { type Owner, stack, type Typed } from "../../harness/owner";
import { answering, lastQuestion } from "./answers";
import { addPlacesForCopies, copyDatastore, copyHost, MarkedDisks } from "./markedDisks";

/*
 * The only control plane is a server, and the only worker a VM. `photos` has its disk and three copies. `music` loses
 * its disk, and keeps a copy and a backup. `web` has no disk.
 */

const onServer = ["diary", "notes", "wiki"];
const onVm = ["music", "photos"];
/** `late` leaves the stack file, and gets its claim after the restore, as from Git. */
const atHetzner = [...onServer, "late"];
const [vm, vmId] = ["main-home-0", 200];
const copyOfMusic = `music at ${copyDatastore}`;
const takesCopy = (): Conversation => answering(new RegExp(`Use ${copyDatastore}:`), lastQuestion);

const lateClaim = (storage: string, more: object = {}): string =>
  JSON.stringify({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { namespace: "late", name: "data" },
    spec: {
      storageClassName: "hcloud-volumes",
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage } },
      ...more,
    },
  });

class DiskDrill {
  public readonly context: DrillContext;
  public readonly owner: Owner;
  public readonly disks: MarkedDisks;
  public readonly cloud: HetznerCloud;
  public readonly proxmox: ProxmoxCluster;
  /** By application, the name of its first PersistentVolume. */
  public readonly volumes = new Map<string, string>();

  public constructor(public readonly estate: Estate) {
    const { world } = estate.context.stage.lab;
    [this.context, this.owner] = [estate.context, estate.newLaptop()];
    [this.cloud, this.proxmox] = [new HetznerCloud(world), new ProxmoxCluster(world)];
    this.disks = new MarkedDisks(world);
  }

  public kubectl(line: string, input?: string): Promise<Typed> {
    return this.owner.shell(`${programOf("kubectl")} ${line}`, {}, input);
  }

  public async restore(options: readonly string[], conversation?: Conversation): Promise<Typed> {
    const end = await this.owner.hybrid(["restore", ...options], conversation);
    this.context.measure(["hybrid restore", ...options].join(" "), `\n${end.output}`);
    return end;
  }

  /** Runs a command that changes nothing, with both orders of the lists of Proxmox. @returns its last part */
  public async inBothOrders(options: readonly string[], from: string): Promise<Typed> {
    const end = await this.restore(options);
    changeSetting(this.cloud.store, reversedListsSetting, true);
    const reversed = await this.owner.hybrid(["restore", ...options]);
    changeSetting(this.cloud.store, reversedListsSetting, false);
    const partOf = ({ output }: Typed): string =>
      output.slice(output.indexOf(from)).replaceAll(/\d+ min ago/g, "");
    this.context.check(`the output has "${from}"`, end.output.includes(from), true);
    this.context.check("the output with reversed lists", partOf(reversed), partOf(end));
    return end;
  }

  /** Checks which applications have pods, and the marker that each reads. */
  public async checkRunning(markers: Readonly<Record<string, string>>): Promise<void> {
    const look = async (): Promise<object> => {
      const namespaces = (await objectsOf(this.owner, "Pod")).map(namespaceOf);
      const running = [...onServer, ...onVm, "web"].filter((name) => namespaces.includes(name));
      return Object.fromEntries(running.map((name) => [name, this.disks.readBy(name, vmId)]));
    };
    await this.context.eventually(
      "the applications with pods, and their markers",
      markers,
      look,
      90,
    );
  }
}

const ownMarkers = (...names: readonly string[]): Record<string, string> =>
  Object.fromEntries(names.map((name) => [name, name]));

async function deploy({ estate, owner, context, disks, volumes }: DiskDrill): Promise<void> {
  const { world, networks } = context.stage.lab;
  const host = (number: number): string => `${networks.homePrefix}.${number}`;
  const apps = [
    ...atHetzner.map((name) => app(name, { site: "vps", volumes: { "/data": 10 } })),
    ...onVm.map((name) => app(name, { volumes: { "/data": 1 } })),
    app("web"),
  ];
  await initStack(estate, owner, { shape: "one-vps", sections: { apps } });
  owner.edit((file) => {
    const proxmox = { endpoint: estate.vendors.proxmox, insecure: true, node: atlas.name };
    file.setIn(["config", "hybrid:sites", "home"], {
      lanCidr: `${host(0)}/24`,
      gateway: host(254),
      nameservers: [host(254)],
      proxmox: { ...proxmox, diskDatastore: "local-zfs", volumeDatastore: "local-zfs" },
    });
    const node = { name: vm, site: "home", role: "worker", address: host(10), vmId };
    file.addIn(["config", "hybrid:nodes"], { ...node, cores: 4, memoryMiB: 8_192 });
    file.setIn(["config", "hybrid:policy", "budget"], {
      totalEuros: 200,
      vpsEuros: 200,
      storageEuros: 3,
    });
    const rules = ["config", "hybrid:policy", "rules"];
    file.setIn([...rules, "hetzner-volumes-are-capped"], { maximumVolumes: 4 });
    file.setIn([...rules, "claims-per-site-are-bounded"], { vpsVolumes: 4, vpsGib: 40 });
  });
  const input = proxmoxToken(1);
  requireEnd(context, await owner.hybrid(["secret", "set", "proxmoxApiToken"], { input }), 0);
  await deployFirst(estate, owner);
  for (const name of [...atHetzner, ...onVm]) {
    volumes.set(name, await volumeOf(owner, name));
    disks.mark(name, volumes.get(name) ?? "");
  }
  // No pod of the lab can restore it.
  await putBackup(estate.bucket, owner, "music");
  addPlacesForCopies(world);
  for (const name of onVm) disks.copy(name, { datastoreId: copyDatastore });
  disks.copy("photos", { node: copyHost });
  disks.copyAs("photos", "-old");
}

async function loseDisk(drill: DiskDrill): Promise<void> {
  const { context, owner, disks } = drill;
  disks.lose("music");
  const end = await drill.inBothOrders(["--yes"], "No loss is confirmed");
  requireEnd(context, end, 3, "music/data: its disk is gone", "wait for a later run: music");
  requireEnd(context, await drill.restore([], takesCopy()), 0, "main: restored");
  const hasAccess = /moreVolumeDatastores:\s+\{? ?backup: backup/.test(
    readStackFile(owner.project, stack),
  );
  context.check("the stack file names the datastore of the copy", hasAccess, true);
  await drill.checkRunning({
    ...ownMarkers(...onServer),
    music: copyOfMusic,
    photos: "photos",
    web: "",
  });
}

async function loseServer(drill: DiskDrill): Promise<void> {
  const { context, owner, cloud, proxmox, disks, volumes } = drill;
  const attached = disks.attachedTo(vmId);
  disableProtections(cloud);
  for (const { id } of cloud.all("server")) deleteServer(cloud, id);
  stopVm(proxmox, vmId);
  owner.edit((file) => {
    file.deleteIn(["config", "hybrid:apps", atHetzner.indexOf("late")]);
    file.setIn(["config", "hybrid:hetznerVolumes"], { late: { count: 1, totalGiB: 10 } });
  });
  const [isOff, isUndecided] = [`${vm} (VM ${vmId}): is switched off`, "music/data: has no disk"];

  await context.step("a size is raised after the loss", async () => {
    const undo = owner.edit((file) => {
      file.setIn(["config", "hybrid:apps", atHetzner.indexOf("notes"), "volumes", "/data"], 20);
    });
    const end = await owner.hybrid(["restore", "--yes"]);
    requireEnd(context, end, 1, "notes/data has 10 GiB, got 20. Fix: set it to 10");
    context.check(
      "questions and servers",
      [end.output.includes("main?"), cloud.all("server")],
      [false, []],
    );
    undo();
  });
  await context.step("the plan", async () => {
    const end = await drill.inBothOrders([], "Machines");
    const ownDisk = `local-zfs:vm-9999-${volumes.get("photos")} on ${atlas.name}`;
    requireEnd(context, end, 1, isOff, "a later run: music, photos, web", isUndecided, ownDisk);
    context.check("a backup of music in the plan", /music +volumes/.test(end.output), false);
  });
  await context.step("the VM is off, and two claims get each other's disks", async () => {
    const [ofDiary, ofNotes] = [volumes.get("diary"), volumes.get("notes")];
    const swap = (): void => {
      for (const [volume, namespace] of [
        [ofDiary, "notes"],
        [ofNotes, "diary"],
      ])
        void drill.kubectl(
          `patch pv ${volume} -p '${JSON.stringify({ spec: { claimRef: { namespace } } })}'`,
        );
    };
    changeSetting(cloud.store, reversedListsSetting, true);
    const end = await drill.restore(["--yes"], { at: { "deploying the platform": swap } });
    requireEnd(context, end, 1, `expected its surviving volume ${ofNotes}, got ${ofDiary}`);
    context.check("a deployment has failed", end.output.includes("the deployment"), false);
    await drill.checkRunning(ownMarkers("wiki"));
    checkEnd(context, await owner.hybrid(["backup", "notes"]), 1, "lacks its surviving disk");
    for (const [fix] of end.output.matchAll(/-n \w+ delete pvc data/g))
      checkEnd(context, await drill.kubectl(fix), 0);
  });
  await context.step("the VM hangs in the run after the printed fix", async () => {
    const hang = { kind: "machineDown", machine: machineIdOf(getVm(proxmox, vmId)) } as const;
    new Outages(cloud.store).begin(hang);
    startVm(proxmox, vmId);
    const undo = owner.edit((file) => {
      file.setIn(["config", "hybrid:cluster", "gate", "timeoutSeconds"], 10);
    });
    const end = await drill.restore(["--yes", "--skip", "photos"]);
    requireEnd(context, end, 1, `${vm} (VM ${vmId}): does not respond`, "Fix: restart it");
    checkEnd(context, end, 1, "--skip: has no effect on photos");
    await drill.checkRunning(ownMarkers(...onServer));
    context.check("the disks of the VM", disks.attachedTo(vmId), attached);
    const pod = "-n photos run other --image ghcr.io/me/other:1.0.0 --dry-run=server";
    checkEnd(context, await drill.kubectl(`${pod} --overrides '${restricted}'`), 1, "silent node");
    undo();
    new Outages(cloud.store).end(hang);
  });
  await context.step("the VM is back", async () => {
    const end = await drill.restore(["--yes"]);
    requireEnd(context, end, 1, isUndecided, `hybrid restore --stack ${stack}`);
    await drill.checkRunning({ ...ownMarkers(...onServer, "photos"), web: "" });
  });
  await context.step("the owner chooses the disk of music", async () => {
    const end = await drill.restore(["--stack", stack], takesCopy());
    requireEnd(context, end, 0, "late/data: has no claim yet", "main: restored");
    await drill.checkRunning({
      ...ownMarkers(...onServer),
      music: copyOfMusic,
      photos: "photos",
      web: "",
    });
    checkEnd(context, await owner.hybrid(up(false)), 0, "no changes");
  });
}

/** Pod Security would refuse the pod first. */
const restricted = JSON.stringify({
  spec: {
    securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
    containers: [
      {
        name: "other",
        image: "ghcr.io/me/other:1.0.0",
        securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
      },
    ],
  },
});

async function createLateClaim(drill: DiskDrill): Promise<void> {
  const { context, owner, cloud, volumes } = drill;
  const diskOf = async (name: string): Promise<string> => {
    const volume = `/${await volumeOf(owner, name)}`;
    return fieldOf(owner, "PersistentVolume", volume, "spec", "csi", "volumeHandle");
  };
  const unfit = [
    { volumeMode: "Block" },
    { accessModes: ["ReadWriteOncePod"] },
    { volumeName: "other" },
  ];
  for (const claim of [lateClaim("20Gi"), ...unfit.map((more) => lateClaim("10Gi", more))])
    checkEnd(context, await drill.kubectl("create -f -", claim), 1, "request at most 10Gi");
  checkEnd(context, await drill.kubectl("create -f -", lateClaim("10Gi")), 0);
  const ids = atHetzner.map(
    (name) => `${cloud.all("volume").find((disk) => disk.name === volumes.get(name))?.id}`,
  );
  await context.eventually(
    "the disk of each claim",
    ids,
    () => Promise.all(atHetzner.map(diskOf)),
    60,
  );
  context.check("disks at Hetzner", cloud.all("volume").length, atHetzner.length);
}

export const restoreDisks: Declaration = {
  name: "restore-disks",
  description:
    "each application gets its own disk or the copy that the owner chooses, or does not start; a VM that is off or hangs holds back only its own",
  tools: backupTools,
  run: (context) =>
    withEstate(context, async (estate) => {
      const drill = new DiskDrill(estate);
      await context.step("a cluster on one VPS and one VM", () => deploy(drill));
      await context.step("a disk of the running cluster is lost, and has a copy", () =>
        loseDisk(drill),
      );
      const markers = drill.disks.markers;
      await loseServer(drill);
      await context.step("a claim that is created after the restore", () => createLateClaim(drill));
      context.check("the disks and copies at Proxmox", drill.disks.markers, markers);
    }),
};
