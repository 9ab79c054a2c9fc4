import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parse } from "yaml";
import { program, root } from "../../base/root";
import { shellWord } from "../../base/shell";
import { EngineProject, finished } from "../support/engine";
import { givenSecrets } from "../support/givenSecrets";
import { linkPackages } from "../support/ownProject";
import { readmeBlock, readmeStackFile } from "../support/readme";

const pack = path.join(root, "policies");
const ofMain = readmeBlock("ts title=index.ts");
const [removed = "", added = ""] = readmeBlock("diff")
  .split("\n")
  .map((line) => line.slice(1));
const ofBranch = ofMain.replace(removed, added);

it("the README's stack file passes the policy pack", async () => {
  const { config } = parse(readmeStackFile()) as { readonly config: Record<string, unknown> };
  const project = EngineProject.ofProgram();
  try {
    project.createStack("main");
    project.configure("main", config, givenSecrets());
    const { code, stdout } = await project.pulumi([
      "preview",
      "--stack",
      "main",
      "--policy-pack",
      pack,
    ]);
    expect(stdout.match(/\[mandatory\].*\n.*\n.*/g)).toBeNull();
    for (const name of ["hybrid-cluster@v", "home-assistant", "gitea"])
      expect(stdout).toContain(name);
    expect(code).toBe(0);
  } finally {
    project.dispose();
  }
});

// A whole deployment needs a control plane. The drill `program` runs one, with the pack of the installed package.
it("the README's line for Pulumi orders nothing for the program of the branch", async () => {
  const project = EngineProject.ofSources({ "index.ts": ofBranch });
  try {
    project.createStack("main");
    project.configure("main", {}, givenSecrets());
    const line = readmeBlock("sh", "pulumi up").replace(
      "node_modules/hybrid/policies",
      shellWord(pack),
    );
    const variables = { PULUMI_SKIP_CONFIRMATIONS: "true" };
    const before = project.existingAt("hcloud");
    const { code, stdout } = await project.shell(line, variables);
    expect(stdout).toMatch(/\[mandatory\].*monthly-cost-is-within-budget/);
    expect([code === 0, project.existingAt("hcloud")]).toEqual([false, before]);
  } finally {
    project.dispose();
  }
});

it("the README's pull request is refused with the lines that it shows, and leaves the work tree alone", async () => {
  const cwd = mkdtempSync(path.join(tmpdir(), "hybrid-readme-"));
  const shell = (script: string) => finished("sh", ["-euc", script], { cwd, env: process.env });
  const files = {
    "Pulumi.yaml": "name: demo\nruntime: { name: nodejs, options: { typescript: false } }\n",
    "package.json": "{}",
    "index.js": `module.exports = require(${JSON.stringify(path.join(root, "start.js"))});`,
    "index.ts": ofMain,
    "Pulumi.main.yaml": "config: {}\n",
    ".gitignore": "node_modules\n.tools\n",
  };
  try {
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(cwd, name), text);
    linkPackages(cwd);
    symlinkSync(root, path.join(cwd, "node_modules", "hybrid"));
    symlinkSync(path.join(root, ".tools"), path.join(cwd, ".tools"));
    const identity = "-c user.name=a -c user.email=a@example.org -c commit.gpgsign=false";
    await shell(`git init -qb main && git add -A && git ${identity} commit -qnm main`);
    writeFileSync(path.join(cwd, "index.ts"), ofBranch);
    const hybrid = [process.execPath, ...program("cli/main.ts")].map(shellWord).join(" ");
    const { code, stdout } = await shell(`${hybrid} preview --base main`);

    const unwrapped = (text: string): string => text.replaceAll(/\s+/g, " ").trim();
    for (const shown of readmeBlock("text", "Rejected by the policy pack").split("…"))
      expect(unwrapped(stdout)).toContain(unwrapped(shown));
    expect([code, (await shell("git status --porcelain")).stdout]).toEqual([1, " M index.ts\n"]);
  } finally {
    rmSync(cwd, { recursive: true });
  }
});
