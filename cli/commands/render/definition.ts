import { defineCommand } from "../../stack/command";

export const renderCommand = defineCommand({
  name: "render",
  summary: "write the machine configs, firewall rules and chart values to dist/render",
  details: "It is the fastest check of the stack file. The files contain no secrets.",
  stack: true,
  needs: () => ({ tools: [], passphrase: "stored" }),
  stopsAtOnce: true,
  examples: ["hybrid render"],
  load: () => import("./run"),
});
