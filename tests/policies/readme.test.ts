import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { rulePage, withRuleTable } from "../../cli/schema/ruleTable";
import type { Features } from "../../config/model/features/feature";
import { root } from "../../config/base/root";
import { features } from "../../features";
import { formerRules } from "../../policies/engine/unknownSettings";
import { rules } from "../../policies/rules";

const readme = readFileSync(path.join(root, rulePage), "utf8");

describe("the pack's README", () => {
  it("equals the output of 'make schema'", () => {
    expect(readme).toBe(withRuleTable(features));
  });

  it("names the rules of earlier releases", () => {
    expect(formerRules.filter((name) => !readme.includes(`\`${name}\``))).toEqual([]);
  });
});

describe("the table of rules", () => {
  const directory = mkdtempSync(path.join(tmpdir(), "rule-table-"));
  afterAll(() => {
    rmSync(directory, { recursive: true });
  });
  const write = (name: string, text: string): void => {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), text);
  };
  const marker = "<!-- `make schema` writes this table. -->";

  it.each(["", "| stale |\n\n"])("replaces %j by the rules of the core and of features", (old) => {
    const rule = { name: "own-rule", enforcementLevel: "advisory", description: "A | B." };
    write("features/own/rules.ts", `exports.default = ${JSON.stringify([rule])};`);
    write(rulePage, `Before.\n\n${marker}\n\n${old}After.\n\n| other |\n`);
    const lines = withRuleTable({ own: {}, without: {} } as unknown as Features, directory)
      .replaceAll(/ +/g, " ")
      .replaceAll(/-{4,}/g, "-")
      .split("\n");
    expect(lines).toEqual([
      ...`Before.\n\n${marker}\n\n| Rule | Level | Checks |\n| - | - | - |`.split("\n"),
      ...rules.map(
        (rule) => `| \`${rule.name}\` | ${rule.enforcementLevel ?? ""} | ${rule.description} |`,
      ),
      "| `own-rule` | advisory | A \\| B. Only with `hybrid:own`. |",
      ..."\nAfter.\n\n| other |\n".split("\n"),
    ]);
  });

  it("reports a page without its marker", () => {
    write(rulePage, "Text.\n");
    expect(() => withRuleTable({}, directory)).toThrow(`Fix: add the line ${marker}`);
  });
});
