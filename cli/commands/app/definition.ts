import { jsonOption } from "../../base/command/options";
import { defineCommand } from "../../stack/command";
import { appBackupCommands } from "./backup/definition";
import { appCopyCommand } from "./copy/definition";
import { appPurgeCommand } from "./purge/definition";
import { appUpdateCommand } from "./update/definition";

const app = { name: "<app>", description: "its name in hybrid:apps" };

export const appCommands = [
  {
    name: "app",
    summary: "the logs, the shell, the first password and the backups of an application",
  },
  defineCommand({
    name: "app logs",
    summary: "print the logs of an application",
    details: "It merges all containers and setup steps, each with the run before its last crash.",
    arguments: [app],
    options: {
      follow: { short: "f", description: "keep printing new lines, also those of new pods" },
      since: { value: "time", description: "only later lines: 10m, 1h30m, 2d or 2026-11-21T14:30" },
      tail: { short: "n", value: "lines", description: "only the last lines; by default all" },
      timestamps: { short: "t", description: "print the time of each line, in UTC" },
      container: { short: "c", value: "name", description: "only this container or setup step" },
      previous: { short: "p", description: "only the last run that has crashed" },
    },
    stack: "optional",
    printsReport: true,
    stopsAtOnce: true,
    examples: [
      "hybrid app logs wiki -f --tail 50",
      "hybrid app logs wiki --since 1h --container migrate",
    ],
    load: () => import("./logs"),
  }),
  defineCommand({
    name: "app shell",
    summary: "open a shell in an application, or run a command there",
    details: "It passes standard input, and returns the exit code of the command.",
    arguments: [
      app,
      { name: "[command...]", description: "follows --; by default bash, or else sh" },
    ],
    options: {
      container: { short: "c", value: "name", description: "by default the main container" },
      database: {
        description: "open psql as the application's role; the words after -- go to psql",
      },
      interactive: { short: "i", description: "accepted as in Docker; it is always on" },
      tty: { short: "t", description: "accepted as in Docker; it is on in a terminal" },
    },
    stack: "optional",
    printsReport: true,
    needs: () => ({ tools: ["kubectl"] }),
    examples: [
      "hybrid app shell wiki",
      "hybrid app shell wiki -c worker -- ls -l /data",
      "hybrid app shell wiki --database",
    ],
    load: () => import("./shell"),
  }),
  defineCommand({
    name: "app restart",
    summary: "replace the pods of an application, and wait until the new ones are ready",
    details: "It also starts an application that kubectl has scaled to 0.",
    arguments: [app],
    options: {
      emptyShare: { description: "start it although a share lacks its files, and restore nothing" },
    },
    stack: "optional",
    examples: ["hybrid app restart wiki"],
    load: () => import("./restart"),
  }),
  defineCommand({
    name: "app dump-saved",
    summary: "confirm that you have a dump of a database that is on no volume",
    details:
      "A restart loses such a database, so deployments and maintenance stop before it. This command allows them to restart the current pod within an hour. It neither takes nor reads the dump.",
    arguments: [app],
    stack: "optional",
    examples: ["hybrid app dump-saved db"],
    load: () => import("./dumpSaved"),
  }),
  appUpdateCommand,
  defineCommand({
    name: "app password",
    summary: "print the address and the first password of a ready-made application",
    details: "It does not know a password that you changed in the application.",
    arguments: [{ name: "<app>", description: "its name in hybrid:apps, harbor or monitoring" }],
    options: { json: jsonOption },
    stack: true,
    needs: () => ({ tools: [], passphrase: "stored" }),
    stopsAtOnce: true,
    examples: ["hybrid app password gitea", "hybrid app password gitea --json"],
    load: () => import("./password"),
  }),
  ...appBackupCommands,
  appCopyCommand,
  appPurgeCommand,
];
