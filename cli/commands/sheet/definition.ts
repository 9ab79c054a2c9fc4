import { defineCommand } from "../../stack/command";

export const sheetCommand = defineCommand({
  name: "sheet",
  summary: "print all that a restore needs on one page",
  details:
    "The page has the bucket and its key, the age identity, the passphrase, the source of hybrid, and the steps. It gives full control of the cluster, so it goes only to a terminal or to keys/.",
  stack: true,
  options: {
    save: { description: "write it to keys/<stack>.sheet.txt" },
    identity: {
      value: "file",
      isPath: true,
      description: "the age identity of a recipient; by default keys/age-identity.txt",
    },
  },
  needs: () => ({ tools: ["pulumi"], passphrase: "required" }),
  stopsAtOnce: true,
  examples: ["hybrid sheet", "hybrid sheet --save"],
  load: () => import("./run"),
});
