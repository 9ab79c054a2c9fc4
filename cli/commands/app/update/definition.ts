import { deployment } from "../../../deploy/up/definition";
import { defineCommand } from "../../../stack/command";

export const appUpdateCommand = defineCommand({
  name: "app update",
  summary: "write the newer versions of applications into the stack file, and deploy them",
  details:
    "It goes on as 'hybrid up', with its question, its backup and its way back. If you decline or a check fails, the stack file is as before; a killed run leaves the new versions in it. " +
    "An application gets a new major version only if you name it, and once it has the newest release of its own. The new digest of a tag such as 'latest' also needs its name.",
  arguments: [{ name: "[app...]", description: "names in hybrid:apps; default: all that run" }],
  ...deployment,
  examples: ["hybrid app update", "hybrid app update immich paperless"],
  load: () => import("./run"),
});
