import { defineCommand } from "../../stack/command";

export const outdatedCommand = defineCommand({
  name: "outdated",
  summary: "list the newer versions of the applications",
  details:
    "It asks the registries for the tags of each image in the stack file, and changes nothing. The exit code is 0 also if it finds newer versions, and 3 if a registry gave no answer.",
  stack: true,
  arguments: [{ name: "[app...]", description: "names in hybrid:apps; default: all" }],
  options: { json: { description: "print the result for each image as JSON" } },
  needs: () => ({ tools: [], passphrase: "stored" }),
  printsReport: true,
  examples: ["hybrid outdated", "hybrid outdated gitea --json"],
  load: () => import("./run"),
});
