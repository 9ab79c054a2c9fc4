import { defineCommand } from "../../stack/command";

export const completionCommand = defineCommand({
  name: "completion",
  summary: "print the script that completes commands and names in bash, zsh or fish",
  details:
    "The script stays valid after an update. It takes the names of applications and nodes from the stack file, and contacts nothing.",
  arguments: [{ name: "<shell>", description: "bash, zsh or fish" }],
  project: false,
  stopsAtOnce: true,
  examples: [
    "hybrid completion bash >> ~/.bashrc",
    "hybrid completion zsh >> ~/.zshrc",
    "hybrid completion fish > ~/.config/fish/completions/hybrid.fish",
  ],
  load: () => import("./scripts"),
});
