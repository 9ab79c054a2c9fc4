import { defineCommand } from "../../../stack/command";

export const appPurgeCommand = defineCommand({
  name: "app purge",
  summary: "delete what a removed application has left: volumes, database, bucket and backups",
  details:
    "It lists these, and asks. It refuses an application that is in the stack file or deployed. It uses the cluster of the stack's state, not $KUBECONFIG.",
  arguments: [{ name: "<name>", description: "the name that it had in hybrid:apps" }],
  options: { keepBackups: { description: "leave its backups in the bucket" } },
  stack: true,
  needs: () => ({ tools: ["pulumi", "kubectl", "rclone"], passphrase: "required" }),
  rewritesStackFile: true,
  needsNewestState: true,
  examples: ["hybrid app purge wiki", "hybrid app purge wiki --keep-backups"],
  load: () => import("./run"),
});
