import { defineCommand } from "../../stack/command";

export const credentialsCommand = defineCommand({
  name: "credentials",
  summary: "write kubeconfig and talosconfig with new client certificates",
  details:
    "The authorities in the state sign them, so it works without a node or a valid certificate. " +
    "The other commands use the copies `keys/<stack>.kubeconfig` and `keys/<stack>.talosconfig`. " +
    "With `hybrid:login`, it also writes `kubeconfig-login`, which has no secret and logs in through the browser.",
  stack: true,
  needs: () => ({ tools: ["pulumi"], passphrase: "required" }),
  stopsAtOnce: true,
  examples: ["hybrid credentials"],
  load: () => import("./run"),
});
