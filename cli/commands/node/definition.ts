import type { GroupDefinition } from "../../base/command/definition";
import { yesOption } from "../../base/command/options";
import { questions } from "../../deploy/interview/questions";
import { defineCommand } from "../../stack/command";

export const nodeGroup: GroupDefinition = {
  name: "node",
  summary: "add a machine of your own, or a disk",
};

const { disk, dataDisk, volumesGib, erase } = questions;

export const nodeAddCommand = defineCommand({
  name: "node add",
  summary: "read a machine, and write its node or a further disk into the stack file",
  details:
    "Without an address, it prints the image to boot. It shows the links and the disks with their contents, and asks which disks to use. " +
    "It contacts only that address, and `hybrid up` installs Talos. A disk with data needs your consent, which `--yes` does not give. " +
    "On a running node, a further disk joins as a share. Only `--format` changes the machine.",
  stack: true,
  arguments: [
    { name: "[address]", description: "the address that the screen of the machine shows" },
  ],
  options: {
    name: {
      value: "node",
      description: "name of the node; that of an existing one gives it other hardware",
    },
    role: {
      value: "role",
      choices: ["controlplane", "worker"],
      description: "of a new node; by default worker, if the stack has a control plane",
    },
    disk: { value: "id", description: disk.description },
    dataDisk: { value: "id", description: dataDisk.description },
    volumesGib: { value: "size", description: volumesGib.description },
    erase: { value: "code", repeats: true, description: erase.description },
    filesystem: {
      value: "uuid",
      description: "on a running node: the ext4 or XFS that joins with its files",
    },
    format: {
      value: "code",
      description:
        "on a running node: erase the disk that has this code in the list, and let it join",
    },
    share: {
      value: "name",
      description: "the share of that disk, new or with a missing disk; the first is sharedStorage",
    },
    yes: yesOption,
  },
  examples: [
    "hybrid node add",
    "hybrid node add 192.168.1.10",
    "hybrid node add 192.168.1.10 --name home-0",
    "hybrid node add 192.168.1.10 --format 1a2b-3c4d-5e6f --share films",
  ],
  load: () => import("./add"),
});
