import { defineCommand } from "../commandLine/definition";
import { jsonOption } from "../commandLine/options";

export const appPasswordCommand = defineCommand({
  name: "app password",
  summary: "print the address and the first password of a ready-made application",
  details:
    "It uses the cluster of $KUBECONFIG, or else of the file kubeconfig. It does not know a password that you changed in the application.",
  arguments: [{ name: "<app>", description: "its name in hybrid:apps, or harbor" }],
  options: { json: jsonOption },
  stack: true,
  stopsAtOnce: true,
  examples: ["hybrid app password gitea", "hybrid app password gitea --json"],
  load: () => import("./password"),
});
