import { jsonOption } from "../../base/command/options";
import { defineCommand } from "../../stack/command";

export const statusCommand = defineCommand({
  name: "status",
  summary: "show what runs, and for what is down, the cause and the next command",
  details:
    "It compares the stack file with the cluster of $KUBECONFIG, or else of its credentials in keys/, and changes nothing. " +
    "The exit code is 1 if something is down, degraded or missing, and 3 if something is only starting or pending.",
  stack: true,
  options: { json: jsonOption },
  needs: () => ({ tools: [], passphrase: "stored" }),
  onLab: ({ options }) => ["lab/makeStatus.ts", ...(options.json ? ["--json"] : [])],
  stopsAtOnce: true,
  examples: ["hybrid status", "hybrid status --json"],
  load: () => import("./run"),
});
