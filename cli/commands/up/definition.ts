import { verboseOption, yesOption } from "../../base/command/options";
import { skippable } from "../../deploy/up/skippableChecks";
import { defineCommand } from "../../stack/command";

export const upCommand = defineCommand({
  name: "up",
  summary: "check, preview and deploy the stack, then write its credentials and back up its state",
  details:
    "It creates a missing Talos snapshot at Hetzner, and asks before each step that costs money or changes the cluster. " +
    "The policy pack and the plan guard check the preview, and Helm renders its charts. It backs an application up before it changes its version. It ends with the steps that are left to you.",
  stack: true,
  options: {
    yes: yesOption,
    refresh: {
      description:
        "also restore Kubernetes objects that were deleted or changed by hand; fields and list entries that were added stay",
    },
    skipCheck: {
      value: "check",
      repeats: true,
      choices: skippable,
      description: "deploy although this check fails",
    },
    skipBackup: {
      value: "app",
      repeats: true,
      description: "change the version of this application without a backup",
    },
    verbose: verboseOption,
  },
  needs: () => ({
    tools: ["pulumi", "gateway-api", "talosctl", "kubectl", "helm", "rclone"],
    passphrase: "required",
  }),
  onLab: () => ["lab/makeLab.ts"],
  rewritesStackFile: true,
  needsNewestState: true,
  examples: ["hybrid up", "hybrid up --stack main --yes"],
  load: () => import("./run"),
});
