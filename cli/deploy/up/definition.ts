import type { Needs } from "../../base/command/definition";
import { proxmoxFingerprintOption, verboseOption, yesOption } from "../../base/command/options";
import { skippable } from "./skippableChecks";

/** What the definitions of the commands share that end as `hybrid up`. */
export const deployment = {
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
    proxmoxFingerprint: proxmoxFingerprintOption,
    verbose: verboseOption,
  },
  needs: (): Needs => ({
    tools: ["pulumi", "gateway-api", "talosctl", "kubectl", "helm", "rclone"],
    plugins: true,
    passphrase: "required",
  }),
  rewritesStackFile: true,
  needsNewestState: true,
} as const;
