import { jsonOption } from "../../base/command/options";
import { defineCommand } from "../../stack/command";

const remote = {
  value: "remote",
  description: "an rclone remote, in place of that in backup.yaml and of the bucket",
} as const;

const at = {
  value: "time",
  description: "use the last backup before this day's end or this time",
} as const;

export const stateCommands = [
  { name: "state", summary: "back up and restore the state and the project" },
  defineCommand({
    name: "state backup",
    summary: "back up the state and the project, encrypted",
    stack: "orAll",
    options: {
      all: { description: "back up every stack of the backend" },
      remote,
      supersede: {
        description: "make an outdated state the newest; the backup that was ahead of it stays",
      },
    },
    needs: () => ({ tools: ["pulumi", "rclone"], passphrase: "stored" }),
    stopsAtOnce: true,
    examples: ["hybrid state backup", "hybrid state backup --all"],
    load: () => import("./backup"),
  }),
  defineCommand({
    name: "state backups",
    summary: "list the backups of all stacks",
    options: { remote, json: jsonOption },
    needs: () => ({ tools: ["rclone"] }),
    stopsAtOnce: true,
    examples: ["hybrid state backups"],
    load: () => import("./backups"),
  }),
  defineCommand({
    name: "state fetch",
    summary: "restore the project into an empty folder, with the sheet",
    details:
      "It authenticates the backup before it writes a file, and runs nothing of it. `hybrid state restore` then restores the state.",
    project: false,
    arguments: [
      {
        name: "[sheet]",
        description:
          "a file with the text of `hybrid sheet`; by default questions, or standard input",
        isPath: true,
      },
    ],
    options: {
      at,
      replace: { description: "overwrite files that differ from the backup" },
    },
    needs: () => ({ tools: ["rclone"] }),
    stopsAtOnce: true,
    examples: ["hybrid state fetch", "hybrid state fetch ~/sheet.txt --at 2026-11-21"],
    load: () => import("./fetch"),
  }),
  defineCommand({
    name: "state restore",
    summary: "restore the state and the stack file from a backup, and run a preview",
    stack: true,
    options: {
      identity: {
        value: "file",
        isPath: true,
        description: "the age identity of a recipient; by default keys/age-identity.txt",
      },
      at,
      remote,
      replace: {
        description: "overwrite a stack that is not empty, after saving it in keys/replaced/",
      },
      withProject: { description: "also overwrite the files of the project, after saving them" },
      forgetPending: { description: "drop the pending operations of a killed run" },
      allowUnauthenticated: {
        description: "restore a backup without a signature, and run its code, without a question",
      },
    },
    needs: () => ({
      tools: ["pulumi", "gateway-api", "rclone"],
      plugins: true,
      passphrase: "optional",
    }),
    stopsAtOnce: true,
    examples: [
      "hybrid state restore --stack main --identity identity.txt",
      "hybrid state restore --stack main --at 2026-11-21T22:45:00Z --replace",
    ],
    load: () => import("./restore"),
  }),
  defineCommand({
    name: "state migrate",
    summary: "bring the state to the form that this release expects, before a plain 'pulumi up'",
    details:
      "It first copies the state to `keys/migrated/`, and changes nothing in the cluster. It needs no stack file. `hybrid up` and the repairs do this themselves.",
    stack: "optional",
    needs: () => ({ tools: ["pulumi"], passphrase: "optional" }),
    examples: ["hybrid state migrate --stack main"],
    load: () => import("./migrate"),
  }),
  defineCommand({
    name: "state forget-home",
    summary: "let the next deployment drop an unreachable home, without a call to Proxmox",
    stack: true,
    needs: () => ({ tools: ["pulumi"], passphrase: "required" }),
    rewritesStackFile: true,
    examples: ["hybrid state forget-home"],
    load: () => import("./forget"),
  }),
];
