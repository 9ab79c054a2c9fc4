import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { offlineEnvironment } from "../../simulation/engine/offlineEnvironment";
import { finished, root } from "../support/engine";
import { commandsOf } from "../support/shellCommands";
import { pageText } from "../support/readme";

const markdownIn = (directory: string): readonly string[] =>
  readdirSync(path.join(root, directory))
    .filter((file) => /\.(md|yml)$/.test(file))
    .map((file) => path.join(directory, file));

const pages = [
  "README.md",
  "docs/start/getting-started.md#deploy-your-cluster",
  "docs/pulumi/deploy.md#plain-pulumi",
  "docs/pulumi/deploy.md#ci",
  "docs/operate/operations.md",
  "docs/applications/apps.md",
  "docs/applications/data.md#shared-directories",
  "docs/applications/ready-made.md#registry",
  ...markdownIn("docs/runbooks"),
  ...markdownIn("docs/pulumi/ci"),
];
const documented = pages.flatMap((page) => {
  const text = pageText(page);
  const commands = commandsOf(text, "pulumi");
  return commands.map((words) => ({ page, words }));
});
const formatCommand = ({ page, words }: (typeof documented)[number]): string =>
  `${page}: ${words.join(" ")}`;

/** Commands that need no stack, or take its name as an argument. */
const stackless = /^pulumi (login|stack (init|ls))( |$)/;
const stackOf = /^pulumi .*?(?:-s|--stack) (?:"\$STACK"|main|mine)( |$)/;

describe("the commands in the manual, the runbooks and the CI examples", () => {
  it("name the stack", () => {
    const stackMissing = documented.filter(({ words }) => {
      const command = words.join(" ");
      return !stackless.test(command) && !stackOf.test(command);
    });
    expect(stackMissing.map(formatCommand)).toEqual([]);
  });

  it("use flags that the Pulumi CLI has", async () => {
    const cwd = mkdtempSync(path.join(tmpdir(), "hybrid-flags-"));
    const env = offlineEnvironment(root, { home: cwd, state: cwd }, process.env);
    /** All arguments that the pages give to a subcommand. */
    const given = new Map<string, readonly string[]>();
    for (const { words } of documented) {
      const end = words.findIndex((word) => !/^[a-z][a-z-]*$/.test(word));
      const subcommand = words.slice(1, end === -1 ? undefined : end).join(" ");
      const others = end === -1 ? [] : words.slice(end);
      given.set(subcommand, [...(given.get(subcommand) ?? []), ...others]);
    }
    const refused: string[] = [];
    for (const [subcommand, others] of given) {
      // The CLI checks all flags before it prints the help.
      const args = [...subcommand.split(" "), ...others, "--help"];
      const { code, stderr } = await finished("pulumi", args, { cwd, env });
      if (code !== 0) refused.push(`pulumi ${subcommand}: ${stderr.trim()}`);
    }
    rmSync(cwd, { recursive: true });
    expect(refused).toEqual([]);
    expect(given.size).toBeGreaterThan(10);
  });
});
