import { defineCommand } from "../../stack/command";

export const mapCommand = defineCommand({
  name: "map",
  summary: "draw the cluster, and what each failure takes down, as one HTML page",
  details:
    "It reads the pods from the cluster if the stack has one that responds, and otherwise estimates their nodes. The page contains addresses and host names, but no secrets.",
  stack: true,
  options: {
    output: {
      value: "file",
      short: "o",
      isPath: true,
      description: "default: dist/map/<stack>.html",
    },
    offline: { description: "read only the stack file" },
    kubeconfig: { value: "file", isPath: true, description: "read the cluster of this file" },
  },
  needs: () => ({ tools: [], passphrase: "stored" }),
  stopsAtOnce: true,
  examples: ["hybrid map", "hybrid map --offline --output cluster.html"],
  load: () => import("./run"),
});
