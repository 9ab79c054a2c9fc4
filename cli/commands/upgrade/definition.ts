import { proxmoxFingerprintOption, verboseOption, yesOption } from "../../base/command/options";
import { defineCommand } from "../../stack/command";

export const upgradeCommand = defineCommand({
  name: "upgrade",
  summary:
    "bring the nodes to the versions and Talos extensions of the stack file, and apply what waits for a reboot",
  details:
    "It prints its plan, asks, and changes one node after the other. The same command continues an interrupted upgrade.",
  stack: true,
  options: {
    yes: yesOption,
    gpu: { description: "allow the reboot of a GPU node" },
    abandon: { description: "cancel an unfinished upgrade; nothing is rolled back" },
    proxmoxFingerprint: proxmoxFingerprintOption,
    verbose: verboseOption,
  },
  needs: () => ({
    tools: ["pulumi", "gateway-api", "talosctl", "kubectl", "helm"],
    plugins: true,
    passphrase: "required",
  }),
  onLab: ({ stack, options }) => [
    "lab/labCommand.ts",
    "upgrade",
    `--stack=${stack}`,
    ...(["yes", "gpu", "abandon", "verbose"] as const).flatMap((name) =>
      options[name] ? `--${name}` : [],
    ),
  ],
  needsNewestState: true,
  examples: ["hybrid upgrade", "hybrid upgrade --stack lab --gpu"],
  load: () => import("./run"),
});
