import { readFileSync } from "node:fs";
import path from "node:path";
import { program, root } from "../../base/root";
import { shellWord } from "../../base/shell";
import { EngineProject } from "../support/engine";
import { exampleText } from "../support/examples";

const manual = readFileSync(path.join(root, "policies", "README.md"), "utf8");
const [section = ""] = /^## Your own rules\n[^]*?^## /m.exec(manual) ?? [];

/** The content of the section's code block in a language. */
const block = (language: string): string =>
  section.split(`\`\`\`${language}\n`)[1]?.split("```")[0] ?? "";

const project = EngineProject.ofSources({
  "custom/rules/PulumiPolicy.yaml": block("yaml"),
  "custom/rules/package.json": block("json"),
  "custom/rules/index.js": block("js"),
  "Pulumi.main.yaml": exampleText("one-vps"),
});

afterAll(() => {
  project.dispose();
});

it("the pack of the manual rejects a preview as the manual shows, on the screen and in the summary", async () => {
  const hybrid = [process.execPath, ...program("cli/main.ts")].map(shellWord).join(" ");
  const [command = ""] = block("sh").split("\n");
  const { code, stdout } = await project.shell(
    [
      `ln -s ${shellWord(root)}/policies .`,
      `hybrid() { ${hybrid} "$@"; }`,
      command.replace(" -- ", " --summary verdict.md -- "),
    ].join("\n"),
  );
  expect(stdout).toContain(block("text"));
  expect(code).toBe(1);

  const { stdout: verdict } = await project.shell("cat verdict.md");
  const [, ...lines] = block("text").trimEnd().split("\n");
  expect(verdict).toContain(
    `### Violations\n\n${lines.map((line) => `  ${line}\n`).join("")}\n### Cost`,
  );
});
