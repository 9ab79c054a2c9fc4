import { defineCommand } from "../commandLine/definition";

export const featureCommand = defineCommand({
  name: "feature",
  summary: "run the command of a feature that the stack file enables",
  stack: true,
  arguments: [
    { name: "<key>", description: "its section: gitops for hybrid:gitops" },
    { name: "[argument...]", description: "the arguments of its command; options follow --" },
  ],
  needs: () => ({ tools: ["pulumi"], passphrase: "stored" }),
  examples: ["hybrid feature <key> <argument>"],
  load: () => import("./run"),
});
