import { defineCommand } from "../commandLine/definition";

export const importCommand = defineCommand({
  name: "import",
  summary: "print the entries of hybrid:apps for a compose file",
  details:
    "It changes no file, and prints no password. Comments list what it cannot carry over. It asks the registries for the user, the ports and the digest of each image.",
  project: false,
  arguments: [{ name: "<file>", description: "a compose file, or its directory", isPath: true }],
  options: {
    domain: { value: "domain", description: "serve each web service at <name>.<domain>" },
    site: {
      value: "site",
      choices: ["home", "vps"],
      description: "where the applications run; default: home",
    },
    envFile: {
      value: "file",
      isPath: true,
      description: "variables for ${…}; default: .env beside the compose file",
    },
    offline: { description: "contact no registry" },
  },
  stopsAtOnce: true,
  examples: ["hybrid import compose.yaml --domain example.org"],
  load: () => import("./run"),
});
