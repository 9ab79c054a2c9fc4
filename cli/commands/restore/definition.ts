import {
  proxmoxFingerprintOption,
  stackOption,
  verboseOption,
  yesOption,
} from "../../base/command/options";
import { questions } from "../../deploy/interview/questions";
import { defineCommand } from "../../stack/command";

export const restoreCommand = defineCommand({
  name: "restore",
  summary: "bring the cluster and its data back after a loss, or move them to another stack",
  details:
    "In an empty folder, it first fetches project and state with the sheet. It asks the vendors what is lost, shows its plan, and asks. " +
    "It deletes no server, VM or disk. After an interruption, run it again. " +
    "`hybrid recover` only repairs the state after a killed run, and `hybrid app restore` sets one application back.",
  project: false,
  arguments: [
    {
      name: "[sheet]",
      description:
        "a file with the text of `hybrid sheet`; outside a project, by default questions or standard input",
      isPath: true,
    },
  ],
  options: {
    stack: stackOption,
    lost: {
      value: "site",
      repeats: true,
      choices: ["home", "vps"],
      isOpen: true,
      description:
        "a machine of your own by its name, or a site, will never return, and no vendor can confirm that",
    },
    lostExport: {
      description:
        "all NFS exports, and the missing disks of shares, are lost: add the files of their backups",
    },
    into: { value: "stack", description: "restore into this new stack of the project" },
    at: {
      value: "time",
      description: "use the last backups of the data before this day's end or this time",
    },
    backup: {
      value: "id",
      repeats: true,
      description: "choose this backup where the plan offers several, as after an incomplete one",
    },
    skip: {
      value: "name",
      repeats: true,
      description: "start this application or part without its data",
    },
    planAgain: { description: "plan an unfinished restore again, after a further loss" },
    proxmox: { value: "address", description: "address or URL of the new Proxmox host" },
    proxmoxFingerprint: proxmoxFingerprintOption,
    proxmoxInsecure: { description: questions.proxmoxInsecure.description },
    proxmoxTokenFile: { value: "file", description: questions.proxmoxTokenFile.description },
    hcloudTokenFile: { value: "file", description: questions.hcloudTokenFile.description },
    backend: {
      value: "url",
      description: "where the state goes, or local; by default your login, or else as on the sheet",
    },
    replace: { description: "fetch the project, and overwrite files that differ from the backup" },
    yes: yesOption,
    verbose: verboseOption,
  },
  rewritesStackFile: true,
  examples: [
    "hybrid restore",
    "hybrid restore ~/sheet.txt --lost home",
    "hybrid restore --stack main --into larger",
  ],
  load: () => import("./run"),
});
