import type { GroupDefinition } from "../../base/command/definition";
import { yesOption } from "../../base/command/options";
import { questions } from "../../deploy/interview/questions";
import { defineCommand } from "../../stack/command";

export const nodeGroup: GroupDefinition = { name: "node", summary: "add a machine of your own" };

const { disk, dataDisk, volumesGib, erase } = questions;

export const nodeAddCommand = defineCommand({
  name: "node add",
  summary: "read a machine that has booted Talos, and write its node into the stack file",
  details:
    "Without an address, it prints the image to boot. It shows the links and the disks with their contents, and asks which disks to use. " +
    "It contacts only that address, and changes nothing there: `hybrid up` installs Talos. A disk with data needs your consent, which `--yes` does not give.",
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
    yes: yesOption,
  },
  examples: [
    "hybrid node add",
    "hybrid node add 192.168.1.10",
    "hybrid node add 192.168.1.10 --name home-0",
  ],
  load: () => import("./add"),
});
