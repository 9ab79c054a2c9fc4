import { listEtcdMembers } from "../../../../components/talosNode/gate/etcdMembers";
import { hasEtcdData, machineStage } from "../../../../components/talosNode/gate/machineState";
import {
  localPathDirectory,
  localPathVolumes,
} from "../../../../components/talosNode/machineConfig/volumes";
import { textAt } from "../../../../base/json";
import { messageOf } from "../../../../base/messageOf";
import { ephemeralMiB, systemDiskGiB } from "../../../../config/model/storage/systemDisk";
import type { Needs } from "../../grounds/daemons/prerequisites";
import type { Drill, Interruptible } from "../../harness/drill";
import { etcdRestore, talosRestore } from "../../harness/runbooks/services";
import {
  checkIsolation,
  type Context,
  eventually,
  nodesDirectory,
  type Volume,
  volumeOf,
} from "./checks";
import { timeRequestCount } from "./lan";
import { machineDrills } from "./machine";
import { TalosNode } from "./node";
import { checkTalos } from "./programs";
import { Vm } from "./vm";

export const talosNeeds = {
  commands: {
    "qemu-system-x86_64": "qemu-system-x86",
    sfdisk: "fdisk",
    genisoimage: "genisoimage",
    "mkfs.ext4": "e2fsprogs",
    nft: "nftables",
    dnsmasq: "dnsmasq-base",
  },
  programs: ["talosctl", "etcd", "etcdutl"],
  devices: ["/dev/net/tun"],
} as const satisfies Needs;

type Volumes = Readonly<Record<"state" | "ephemeral" | "localPath", Volume>>;

/** Waits for a result of the gate's client: its kind, or the members. */
const expectEtcd = (context: Context, node: TalosNode, expected: string): Promise<void> =>
  eventually(context, `our client reports "${expected}"`, expected, async () => {
    const result = await listEtcdMembers(node.settings.address, node.reader);
    if (result.kind !== "members") return result.kind;
    return result.members.map(({ name, address }) => `${name} at ${address}`).join();
  });

const expectStage = (context: Context, node: TalosNode, expected: string): Promise<void> =>
  eventually(context, `our client reports the stage "${expected}"`, expected, () =>
    machineStage(node.settings.address, node.reader),
  );

const expectData = (context: Context, node: TalosNode, expected: boolean): Promise<void> =>
  eventually(context, `our client finds ${expected ? "the" : "no"} data of etcd`, expected, () =>
    hasEtcdData(node.settings.address, node.reader),
  );

async function expectRunning(context: Context, node: TalosNode): Promise<void> {
  await expectEtcd(context, node, `${node.settings.name} at ${node.settings.address}`);
  await expectStage(context, node, "running");
  await expectData(context, node, true);
}

const expectPreparing = (context: Context, node: TalosNode): Promise<void> =>
  eventually(
    context,
    "etcd waits for the bootstrap",
    "Preparing",
    async () => /^STATE +(\w+)/m.exec(await node.run("talosctl service etcd"))?.[1],
  );

/** Repeats the command while the container runtime is not healthy, as the runbook says. */
async function bootstrap(context: Context, node: TalosNode, command: string): Promise<void> {
  let error = "";
  await eventually(context, "Talos is ready for the bootstrap", true, async () => {
    error = await node.run(command).then(() => "", messageOf);
    return !error.includes("bootstrap is not available yet");
  });
  if (error !== "") throw new Error(error);
}

/** Waits for the volumes, and prints their sizes. */
async function volumesOf(context: Context, node: TalosNode): Promise<Volumes> {
  await eventually(context, `${localPathDirectory} is mounted`, localPathDirectory, async () =>
    textAt(await node.get("mountstatus", "u-local-path"), "target"),
  );
  const volume = (id: string): Promise<Volume> => volumeOf(context, node, id);
  return {
    state: await volume("STATE"),
    ephemeral: await volume("EPHEMERAL"),
    localPath: await volume("u-local-path"),
  };
}

function checkSizes(context: Context, { settings }: TalosNode, volumes: Volumes): void {
  const { localPathGiB } = settings;
  context.check(
    "MiB of EPHEMERAL",
    volumes.ephemeral.sizeMiB,
    ephemeralMiB(systemDiskGiB(settings), localPathGiB),
  );
  context.check("MiB of local-path", volumes.localPath.sizeMiB, localPathGiB * 1_024);
}

async function reboot(context: Context, node: TalosNode): Promise<void> {
  const bootId = (): Promise<string> => node.run("talosctl read /proc/sys/kernel/random/boot_id");
  const before = await bootId();
  // talosctl would wait for Kubernetes.
  await node.run("talosctl reboot --wait=false");
  await eventually(context, "the node has rebooted", true, async () => (await bootId()) !== before);
}

const reset = (context: Context, node: TalosNode, before: Volumes): Promise<Volumes> =>
  context.step("reset the node as in the runbook", async () => {
    await node.run(talosRestore.reset);
    await expectPreparing(context, node);
    await expectData(context, node, false);
    const after = await volumesOf(context, node);
    context.check(
      "EPHEMERAL has a new file system",
      after.ephemeral.filesystem !== before.ephemeral.filesystem,
      true,
    );
    context.check(
      "STATE and local-path are the same",
      [after.state, after.localPath],
      [before.state, before.localPath],
    );
    checkSizes(context, node, after);
    return after;
  });

/** A scenario on a new VM in maintenance mode. @param edit changes the stack file */
const scenario = (
  name: string,
  description: string,
  work: (context: Context, node: TalosNode) => Promise<void>,
  edit?: (text: string) => string,
): Drill<Interruptible> => ({
  name,
  description,
  run: async (context) => {
    await checkIsolation(context);
    const node = await TalosNode.create(`${nodesDirectory}/${name}`, edit);
    const vm = new Vm(node.directory);
    const earlierRequests = timeRequestCount();
    await vm.during(async () => {
      await context.step("boot into maintenance mode", async () => {
        await expectEtcd(context, node, "unreachable");
        await vm.boot(node.settings);
        await expectEtcd(context, node, "foreign machine");
      });
      await work(context, node);
      checkTalos(context, await node.run("talosctl version --short"));
      context.check(
        "the node has got the time by plain NTP",
        timeRequestCount() > earlierRequests,
        true,
      );
    });
  },
});

async function restore(context: Context, node: TalosNode): Promise<void> {
  // Without the size of the disk, `maxSize` is negative.
  const ofRelease = localPathVolumes(node.settings.localPathGiB);
  await context.step("apply the machine config, with the volumes of 0.3.0", async () => {
    await node.apply("--insecure", ofRelease);
    await expectPreparing(context, node);
    await expectEtcd(context, node, "etcd unavailable");
    await expectStage(context, node, "booting");
  });
  const first = await volumesOf(context, node);
  await context.step("bootstrap", async () => {
    await bootstrap(context, node, "talosctl bootstrap");
    await expectRunning(context, node);
    await node.run('talosctl etcd snapshot "$WORK/etcd.snapshot"');
  });
  await context.step("apply the rendered machine config, then reboot", async () => {
    await node.apply("--mode no-reboot", process.argv.includes("--release") ? ofRelease : []);
    await reboot(context, node);
    await expectRunning(context, node);
    context.check("all partitions are the same", await volumesOf(context, node), first);
  });
  await reset(context, node, first);
  await context.step("restore etcd as in the runbook", async () => {
    await node.run(etcdRestore.raise);
    await bootstrap(context, node, talosRestore.bootstrap);
    await expectRunning(context, node);
    const summary = await node.run('talosctl etcd snapshot "$WORK/restored.snapshot"');
    context.check(
      "etcd has the raised revision",
      Number(/revision (\d+)/.exec(summary)?.[1]) >= 1e9,
      true,
    );
  });
}

async function encrypted(context: Context, node: TalosNode): Promise<void> {
  const first = await context.step("apply the rendered machine config", async () => {
    await node.apply("--insecure");
    await expectPreparing(context, node);
    return volumesOf(context, node);
  });
  checkSizes(context, node, first);
  const volumes = [first, await reset(context, node, first)].flatMap((one) => Object.values(one));
  context.check(
    "encryption of all volumes",
    [...new Set(volumes.map(({ encryption }) => encryption))],
    ["luks2"],
  );
}

export const drills: readonly Drill<Interruptible>[] = [
  scenario(
    "restore",
    "a node keeps its partitions in an update, and their sizes in a restore of etcd",
    restore,
  ),
  scenario(
    "encrypted",
    "a new node encrypts its volumes, and opens them after a reset",
    encrypted,
    (text) => text.replace(/( +)localPathGiB: \d+/, "$1localPathGiB: 36\n$1diskEncryption: true"),
  ),
  ...machineDrills,
];
