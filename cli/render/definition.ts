import { defineCommand } from "../commandLine/definition";

export const renderCommand = defineCommand({
  name: "render",
  summary: "write the machine configs, firewall rules and chart values to dist/render",
  details: "The files contain no secrets.",
  stack: true,
  stopsAtOnce: true,
  examples: ["hybrid render"],
  load: () => import("./run"),
});
