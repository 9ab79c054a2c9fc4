import { defineCommand } from "../../stack/command";

export const recoverCommand = defineCommand({
  name: "recover",
  summary: "make a stack usable after a killed run, or with an outdated state",
  details:
    "It removes the lock of the killed run, and imports resources that exist but are missing in the state.",
  stack: true,
  needs: () => ({ tools: ["pulumi", "gateway-api"], passphrase: "required" }),
  onLab: () => ["lab/recover/main.ts"],
  stopsAtOnce: true,
  examples: ["hybrid recover"],
  load: () => import("./run"),
});
