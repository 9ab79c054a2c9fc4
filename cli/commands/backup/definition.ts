import { jsonOption } from "../../base/command/options";
import { defineCommand } from "../../stack/command";

const names = [
  {
    name: "[data...]",
    description:
      "an application, a tenant, a namespace, or state, etcd, vault or dns; by default all",
  },
];

export const backupCommands = [
  defineCommand({
    name: "backup",
    summary: "back up everything now, or test a backup",
    details: "One failure does not stop the others, and gives the exit code 1.",
    stack: true,
    arguments: names,
    options: {
      test: {
        description: "take none; rehearse a restore into scratch copies, and record the result",
      },
      at: { value: "backup", description: "for --test: the id, the day or the time of a backup" },
      verbose: { description: "show the log of each backup" },
    },
    needs: () => ({ tools: ["pulumi", "rclone", "kubectl"], passphrase: "optional" }),
    examples: ["hybrid backup", "hybrid backup wiki etcd", "hybrid backup --test wiki"],
    load: async () => ({ run: (await import("./run")).runBackup }),
  }),
  defineCommand({
    name: "backups",
    summary: "list the backups with their age and size, and what has none",
    details: "With a name, it lists each backup, and not only the newest.",
    stack: true,
    arguments: names,
    options: { json: jsonOption },
    printsReport: true,
    needs: () => ({ tools: ["pulumi", "rclone"], passphrase: "optional" }),
    examples: ["hybrid backups", "hybrid backups wiki"],
    load: async () => ({ run: (await import("./run")).runBackups }),
  }),
];
