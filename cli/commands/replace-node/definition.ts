import { proxmoxFingerprintOption, verboseOption, yesOption } from "../../base/command/options";
import { defineCommand } from "../../stack/command";
import { switchesOf } from "./switches";

export const replaceNodeCommand = defineCommand({
  name: "replace-node",
  summary: "replace the server or VM of a lost or faulty node",
  details:
    "It checks etcd and the volumes, prints its plan and asks. The same command continues an interrupted replacement.",
  stack: true,
  arguments: [{ name: "<node>", description: "its name in hybrid:nodes" }],
  options: {
    yes: yesOption,
    lost: { description: "do not drain the node, also if it responds" },
    deleteData: { description: "accept the loss of the volumes on the node's disk" },
    gpu: { description: "allow the replacement of a GPU node" },
    proxmoxFingerprint: proxmoxFingerprintOption,
    verbose: verboseOption,
  },
  needs: () => ({
    tools: ["pulumi", "gateway-api", "talosctl", "kubectl", "helm"],
    plugins: true,
    passphrase: "required",
  }),
  onLab: ({ stack, args: [node = ""], options }) => [
    "lab/labCommand.ts",
    "replace-node",
    `--stack=${stack}`,
    ...switchesOf(options).map(({ flag }) => flag),
    "--",
    node,
  ],
  needsNewestState: true,
  examples: ["hybrid replace-node main-vps-0", "hybrid replace-node main-vps-0 --lost"],
  load: () => import("./run"),
});
