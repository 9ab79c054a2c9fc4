import { jsonOption } from "../../base/command/options";
import { checkNames, defaultTimeoutSeconds } from "../../health/verify/checkNames";
import { defineCommand } from "../../stack/command";

export const verifyCommand = defineCommand({
  name: "verify",
  summary: "test network, DNS, HTTPS, login, volumes and secrets of the running cluster",
  details:
    "It runs small pods in a namespace that it removes afterwards. Each failure names its likely cause. " +
    "It uses the cluster of $KUBECONFIG and $TALOSCONFIG, or else the stack's credentials in keys/.",
  stack: true,
  options: {
    only: {
      value: "check",
      repeats: true,
      choices: checkNames,
      description: "run only this check; may be repeated",
    },
    timeout: {
      value: "seconds",
      description: `how long to wait for a pod, a volume or a secret; by default ${defaultTimeoutSeconds}`,
    },
    json: jsonOption,
  },
  needs: () => ({ tools: ["kubectl"], passphrase: "stored" }),
  examples: ["hybrid verify", "hybrid verify --only network --only gateway --json"],
  load: () => import("./run"),
});
