import { stackOption, yesOption } from "../../base/command/options";
import { defineCommand } from "../../stack/command";

export const importCommand = defineCommand({
  name: "import",
  summary: "convert a compose file to applications in hybrid:apps",
  details:
    "It prints no password, and changes no file without --write. Comments list what it cannot carry over, and the preview refuses each value that it marks for your decision. It asks the registries for the user, the ports and the digest of each image.",
  project: false,
  arguments: [{ name: "<file>", description: "a compose file, or its directory", isPath: true }],
  options: {
    domain: { value: "domain", description: "serve each web service at <name>.<domain>" },
    site: {
      value: "site",
      choices: ["home", "vps"],
      description:
        "where the applications run; default: home, or with --write vps for a stack without a home",
    },
    envFile: {
      value: "file",
      isPath: true,
      description: "variables for ${…}; default: .env beside the compose file",
    },
    profile: { value: "name", repeats: true, description: "also import the services of a profile" },
    keepPostgres: { description: "keep PostgreSQL as an application, with its superuser" },
    offline: { description: "contact no registry" },
    write: {
      description: "add the applications to the stack file, and store the old secrets encrypted",
    },
    yes: {
      ...yesOption,
      description: "read files outside the folder of the compose file without a question",
    },
    stack: {
      ...stackOption,
      description: "with --write, the stack; by default the selected or the only one",
    },
  },
  examples: [
    "hybrid import compose.yaml --domain example.org",
    "hybrid import compose.yaml --domain example.org --write",
  ],
  load: () => import("./run"),
});
