import { defineCommand } from "../../stack/command";

export const featureCommand = defineCommand({
  name: "feature",
  summary: "run the command of a feature that the stack file enables",
  details: "Each of them also works without the word feature, and 'hybrid --help' lists them.",
  stack: true,
  arguments: [
    { name: "<key>", description: "its section: login for hybrid:login" },
    { name: "[argument...]", description: "the arguments of its command; options follow --" },
  ],
  needs: () => ({ tools: ["pulumi"], passphrase: "stored" }),
  examples: ["hybrid feature login link alice", "hybrid feature postgres backup"],
  load: () => import("./run"),
});
