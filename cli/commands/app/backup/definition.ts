import { jsonOption, yesOption } from "../../../base/command/options";
import { defineCommand } from "../../../stack/command";

const app = [{ name: "<app>", description: "its name in hybrid:apps" }];

export const appBackupCommands = [
  defineCommand({
    name: "app backup",
    summary: "back up the volumes of an application now",
    stack: "optional",
    arguments: app,
    options: {
      repair: {
        description: "first read all backups, show the damage, and ask before dropping it",
      },
      yes: { ...yesOption, description: "do not ask; --repair needs it without a terminal" },
    },
    examples: ["hybrid app backup wiki"],
    load: async () => ({ run: (await import("./run")).runAppBackup }),
  }),
  defineCommand({
    name: "app backups",
    summary: "list the backups of an application",
    stack: "optional",
    arguments: app,
    options: { json: jsonOption },
    examples: ["hybrid app backups wiki"],
    load: async () => ({ run: (await import("./run")).runAppBackups }),
  }),
  defineCommand({
    name: "app restore",
    summary: "restore the volumes, the database and the bucket of an application",
    details:
      "It stops the application meanwhile, saves the current data first, and asks before it replaces a file. " +
      "On a terminal it offers the database and the bucket; a script needs --all for them. " +
      "--list and --download only read the backup: the application keeps running, and its volumes stay as they are.",
    arguments: [
      {
        name: "<app>",
        description: "its name in hybrid:apps, or another name from 'hybrid backups'",
      },
    ],
    stack: "optional",
    options: {
      at: {
        value: "backup",
        description: "the id, the day or the time of a backup; by default the newest complete one",
      },
      all: { description: "also restore the database and the bucket, without a question" },
      only: {
        value: "part",
        repeats: true,
        description: "restore only volumes, database, bucket, or one of them by its name",
      },
      volume: { value: "path", description: "restore only this volume" },
      replace: { description: "replace files that differ from the backup without a question" },
      list: {
        value: "path",
        description: "only list the files of the backup below this path; / lists all",
      },
      download: {
        value: "path",
        description: "only save this file or folder of the backup to this machine",
      },
      to: {
        value: "path",
        isPath: true,
        description: "for --download: a folder that exists, or a new name",
      },
    },
    examples: [
      "hybrid app restore wiki",
      "hybrid app restore wiki --at 2026-11-21 --all --replace",
      "hybrid app restore wiki --at 2026-11-21 --volume /data",
      "hybrid app restore wiki --list /data/pages",
      "hybrid app restore wiki --at 2026-11-21 --download /data/pages/home.md --to ~/Downloads",
    ],
    load: () => import("./restoreApp"),
  }),
];
