import { stackOption, verboseOption } from "../../base/command/options";
import { defineCommand } from "../../stack/command";

export const labCommands = [
  defineCommand({
    name: "lab",
    summary: "deploy a copy of your stack on this machine, with simulated vendors",
    details:
      "Pulumi, the policy pack and the Kubernetes control plane are real. It needs Linux, but no account, and reads no secret. Run it again after an edit of the stack file.",
    options: {
      stack: stackOption,
      file: { value: "file", isPath: true, description: "any stack file, in place of --stack" },
      verbose: verboseOption,
    },
    examples: ["hybrid lab", "hybrid lab --file ../Pulumi.next.yaml"],
    load: () => import("./run"),
  }),
  defineCommand({
    name: "lab down",
    summary: "stop the processes of the lab, and delete its files",
    examples: ["hybrid lab down"],
    load: () => import("./down"),
  }),
];
