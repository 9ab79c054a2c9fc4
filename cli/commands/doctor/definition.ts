import { jsonOption } from "../../base/command/options";
import { defineCommand } from "../../stack/command";

export const doctorCommand = defineCommand({
  name: "doctor",
  summary: "check tools, tokens, certificates, backups and volumes; change nothing",
  details:
    "Each line is ok, warning, PROBLEM or unknown, with a fix. A warning keeps the exit code 0. It prints no secrets.",
  stack: true,
  options: {
    only: { value: "check", repeats: true, description: "run only this check; may be repeated" },
    json: jsonOption,
  },
  needs: () => ({ tools: ["pulumi"] }),
  stopsAtOnce: true,
  examples: ["hybrid doctor", "hybrid doctor --json --only copies --only volumes"],
  load: () => import("./run"),
});
