import { defineCommand } from "../../stack/command";

const file = { value: "file", isPath: true } as const;

export const planGuardCommand = defineCommand({
  name: "plan-guard",
  summary: "check the JSON of a preview for losses and outages before it is applied",
  project: false,
  arguments: [
    {
      name: "<plan>",
      description: "the output of pulumi preview --json --show-sames; - for standard input",
    },
  ],
  options: {
    overrides: { ...file, description: "YAML list of accepted violations" },
    savedPlan: { ...file, description: "what pulumi preview --save-plan wrote in the same run" },
    summary: { ...file, description: "write the summary to this file as well, in Markdown" },
    json: { description: "print the verdict as JSON" },
  },
  stopsAtOnce: true,
  examples: ["hybrid plan-guard plan.json --overrides plan-guard.yaml"],
  load: () => import("./run"),
});
