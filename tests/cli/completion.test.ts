import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { commands } from "../../cli/commandLine/commands";
import { completionsOf } from "../../cli/commands/completion/candidates";
import { scripts } from "../../cli/commands/completion/scripts";
import { run } from "../../base/processes";
import { program } from "../../base/root";
import { shellWord } from "../../base/shell";
import { hangSeconds } from "../support/hang";

const project = mkdtempSync(path.join(tmpdir(), "completion-"));
const at = (file: string): string => path.join(project, file);

const hostile = [
  "w$(touch evaluated)",
  "w`touch evaluated`",
  "w;touch evaluated",
  "w\nx",
  "w*",
  "w\x1b[2J",
  "-w",
];

beforeAll(() => {
  const apps = [{ name: "wiki" }, { use: "gitea" }, ...hostile.map((name) => ({ name })), null];
  const config = { "hybrid:apps": apps, "hybrid:nodes": [{ name: "atlas-0" }] };
  const hybrid = [process.execPath, ...program("cli/main.ts")].map(shellWord).join(" ");
  const files = {
    "package.json": "{}",
    "Pulumi.yaml": "name: hybrid\n",
    "Pulumi.mine.yaml": JSON.stringify({ config }),
    "Pulumi.lab.yaml": "config: {apps: [{name: trial}]}",
    "Pulumi.broken.yaml": "config: [",
    "compose.yaml": "",
    // It records a line in place of running it.
    hybrid: `#!/bin/sh\n[ "$1" = __complete ] && exec ${hybrid} "$@"\necho "$*" >>"$LINES_FILE"\n`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(at(name), text, { mode: 0o755 });
});

afterAll(() => {
  rmSync(project, { recursive: true });
});

it.each([
  ["ap", ["app"]],
  ["help postg", ["postgres"]],
  ["app rest", ["restart", "restore"]],
  ["app logs ", ["wiki", "gitea"]],
  ["app logs -f --tail 5 g", ["gitea"]],
  ["app logs wiki ", []],
  ["app logs --tail ", []],
  ["app logs wiki --f", ["--follow"]],
  ["app shell wiki -- -", []],
  ["app password --stack lab ", ["trial"]],
  ["app password --stack = lab ", ["trial"]],
  ["app password -s broken ", []],
  ["postgres restore latest wiki g", ["gitea"]],
  ["replace-node ", ["atlas-0"]],
  ["up --stack=m", ["--stack=mine"]],
  ["verify --only vo", ["volumes"]],
  ["lab d", ["down"]],
  ["completion z", ["zsh"]],
  ["nothing ", []],
])("completes 'hybrid %s' with %j", (line, expected) => {
  const lines = completionsOf(commands, line.split(" "), project);
  expect(lines.map((one) => one.split("\t")[0])).toEqual(expected);
});

const typed = {
  "app logs w\t": "app logs wiki",
  "replace-n\t--stack=m\ta\t": "replace-node --stack=mine atlas-0",
  "import comp\t": "import compose.yaml",
};

// Without the shell, the test fails. tools/scripts/packages.sh installs it.
it.each([
  ["bash", "bash --norc -i"],
  ["zsh", "zsh -f -i"],
  ["fish", "fish --no-config -i"],
])("completes on Tab in %s, and evaluates no name", async (shell, command) => {
  await run(shell, ["--version"]);
  writeFileSync(at(`${shell}.rc`), `${scripts.get(shell)}\n`);
  const lines = Object.keys(typed).map((line) => `hybrid ${line}`);
  const PATH = `${project}:${process.env["PATH"] ?? ""}`;
  const { output } = await run("script", ["-qec", command, "/dev/null"], {
    cwd: project,
    env: { PATH, HOME: project, TERM: "xterm", LINES_FILE: at(`${shell}.lines`) },
    stdio: "pipe",
    onStart: ({ stdin }) => stdin?.write([`source ${shell}.rc`, ...lines, "exit\n"].join("\n")),
    timeoutSeconds: hangSeconds,
  });
  const recorded = existsSync(at(`${shell}.lines`))
    ? readFileSync(at(`${shell}.lines`), "utf8")
    : output;
  expect(recorded.trimEnd().split("\n")).toEqual(Object.values(typed));
  expect(existsSync(at("evaluated"))).toBe(false);
});
