import { defineCommand } from "../../stack/command";

export const previewCommand = defineCommand({
  name: "preview",
  summary: "check the stack file, and show its plan, cost and failure impact",
  details:
    "It runs Pulumi and the policy pack with simulated vendors and dummy secrets, so it needs no account. It needs the network only to download your own charts.",
  stack: true,
  arguments: [{ name: "[option...]", description: "after --, further options of pulumi preview" }],
  options: {
    live: { description: "show what a deployment would change in the running stack" },
    base: {
      value: "revision",
      description: "show what changes since this Git revision, and what the guards would refuse",
    },
    diff: { description: "show every property of every resource" },
    json: { description: "print the JSON of pulumi preview" },
    summary: {
      value: "file",
      isPath: true,
      description:
        "also write the verdict in Markdown; with --live or --base, the plan guard judges too",
    },
    verbose: { description: "also list the resources, and what does not change" },
    skipTypes: { description: "in a clone, do not check the types of changed TypeScript code" },
  },
  needs: ({ live }) => ({
    tools: ["pulumi", "gateway-api"],
    plugins: live,
    passphrase: live ? "required" : "stored",
  }),
  examples: [
    "hybrid preview",
    "hybrid preview --base main",
    "hybrid preview --live",
    "hybrid preview --diff -- --show-sames",
  ],
  load: () => import("./run"),
});
