import { UsageError } from "../../base/command/exitCodes";
import { proxmoxFingerprintOption, yesOption } from "../../base/command/options";
import { defineCommand } from "../../stack/command";

export const recoverCommand = defineCommand({
  name: "recover",
  summary: "make a stack usable after a killed run, or with an outdated state",
  details:
    "It removes the lock of the killed run, and imports resources that exist but are missing in the state.",
  stack: true,
  options: {
    attachments: {
      description: "instead, make Kubernetes and the vendors agree on attached volumes",
    },
    snapshot: {
      value: "file",
      isPath: true,
      description: "with --attachments: the etcd snapshot that you are about to restore",
    },
    proxmoxFingerprint: proxmoxFingerprintOption,
    yes: yesOption,
  },
  needs: ({ attachments }) => ({
    tools: ["pulumi", attachments ? "talosctl" : "gateway-api"],
    plugins: !attachments,
    passphrase: "required",
  }),
  onLab: ({ options }) => {
    if (!options.attachments && options.snapshot === undefined) return ["lab/recover/main.ts"];
    throw new UsageError("--attachments: the lab restores no etcd", "name another stack");
  },
  stopsAtOnce: true,
  examples: ["hybrid recover", "hybrid recover --attachments"],
  load: () => import("./run"),
});
