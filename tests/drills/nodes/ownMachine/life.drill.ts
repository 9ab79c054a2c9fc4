import { parseDocument } from "yaml";
import { textAt } from "../../../../base/json";
import { sharedStorageClass } from "../../../../config/sections/sharedStorage";
import { volumesLabel } from "../../../../simulation/own/disks";
import { labelled, newPartition, putOwnMachine } from "../../../../simulation/own/machines";
import { recordsOf } from "../../../../simulation/talos/records";
import { exampleText } from "../../../support/examples";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { app } from "../../grounds/cluster/home";
import { onlyMachine } from "../../grounds/cluster/onlyMachine";
import { checkEnd, requireEnd } from "../../harness/hybrid";
import { runReplaceNode } from "../upgrade/command";

const filesystem = "00000000-0000-4000-8000-0000000000f1";

/** The example `hybrid` with the node of the example `machine` in place of its VMs. */
function stackText(sizeGiB: number): string {
  const file = parseDocument(exampleText("hybrid"));
  const nodes = ["config", "hybrid:nodes"];
  file.deleteIn(["config", "hybrid:sites", "home", "proxmox"]);
  file.deleteIn([...nodes, 3]);
  file.setIn([...nodes, 2], parseDocument(exampleText("machine")).getIn([...nodes, 0]));
  file.setIn(
    ["config", "hybrid:apps"],
    [app("wiki", { volumes: { "/data": sizeGiB }, shared: { "/films": "films" } })],
  );
  file.setIn(["config", "hybrid:sharedStorage"], { node: "home-0", filesystem });
  return file.toString();
}

async function refuseData(context: DrillContext, text: string): Promise<void> {
  const { lab } = context.stage;
  const empty = onlyMachine(lab.world);
  const photos = [newPartition("Photos", "ntfs", 400 * 1_024)];
  const disks = empty.disks.map((disk) => (disk.wwid ? { ...disk, partitions: photos } : disk));
  putOwnMachine(lab.world, { ...empty, disks });
  await lab.start();
  lab.configure(text);
  checkEnd(context, await lab.up(), 1, "ntfs 'Photos' 400 GiB", "got no machine config");
  context.check("its disks", onlyMachine(lab.world).disks, disks);
  putOwnMachine(lab.world, empty);
}

export const machineLife: Declaration = {
  name: "machine-life",
  description:
    "a machine beside two VPS: a disk with data is refused, and a volume and the disk of a share outlast an enlargement, 'replace-node' and 'destroy'",
  tools: [...ownerTools, "etcdctl"],
  run: async (context) => {
    const { stage } = context;
    const { lab } = stage;
    const partition = (label: string) => labelled(onlyMachine(lab.world), label);
    const volume = async (): Promise<string> => {
      const claim = {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        namespace: "wiki",
        name: "data",
      };
      return textAt(await (await stage.cluster()).client().get(claim), "spec", "volumeName");
    };
    const ofShare = () =>
      onlyMachine(lab.world).disks.find(({ partitions }) => partitions[0]?.uuid === filesystem);
    const sharedVolumes = async (): Promise<readonly string[]> =>
      (await (await stage.cluster()).client().list("v1", "PersistentVolume"))
        .filter((one) => textAt(one, "spec", "storageClassName") === sharedStorageClass)
        .map((one) => `${textAt(one, "metadata", "uid")} ${textAt(one, "status", "phase")}`);
    const text = lab.adopt(stackText(10));
    await context.step("'pulumi up' for a disk with data", () => refuseData(context, text));
    const name = await context.step("deployment with the policy pack", async () => {
      await stage.cluster(text);
      context.check("the USB stick is not erased", partition("TALOS")?.format, "iso9660");
      return volume();
    });
    const [volumes, disk, shared] = [partition(volumesLabel), ofShare(), await sharedVolumes()];
    context.check("the share's disk and volumes", [disk?.transport, shared.length], ["usb", 1]);
    context.check("the directories of the machine", volumes?.directories, [`${name}_wiki_data`]);
    await context.step("a larger volume", async () => {
      lab.configure(lab.adopt(stackText(20)));
      requireEnd(context, await lab.deploy(), 0);
      context.check("the volume", await volume(), name);
    });
    await context.step("'hybrid replace-node'", async () => {
      const labels = ["STATE", "EPHEMERAL", "u-local-path"];
      const before = labels.map((label) => partition(label)?.uuid);
      const end = await runReplaceNode(stage, "home-0");
      context.measure("its output", `\n${end.output}`);
      requireEnd(context, end, 0);
      const isNew = (label: string): boolean =>
        ![undefined, ...before].includes(partition(label)?.uuid);
      context.check("the new partitions", labels.filter(isNew), labels);
      context.check("the volume", [await volume(), partition(volumesLabel)], [name, volumes]);
      context.check("the share", [ofShare(), await sharedVolumes()], [disk, shared]);
      const { members } = (await stage.cluster()).etcd();
      context.check(
        "etcd members that run",
        members.map(({ isAlive }) => isAlive),
        [true, true, true],
      );
    });
    await context.step("'hybrid destroy'", async () => {
      const end = await (await stage.owner()).hybrid(["destroy", "--confirm", "hybrid"]);
      context.measure("its output", `\n${end.output}`);
      requireEnd(context, end, 0, "sharedStorage, with its files on home-0");
      context.check("the disk of the share", ofShare(), disk);
      context.check(
        "nodes with a machine config",
        recordsOf(lab.world).machines.entries().length,
        0,
      );
      const left = onlyMachine(lab.world).disks.flatMap(({ partitions }) => partitions);
      context.check(
        "the partitions",
        left.map(({ label }) => label),
        ["TALOS", "EFI", "META", volumesLabel, ""],
      );
      context.check("the volumes", partition(volumesLabel), volumes);
    });
  },
};
