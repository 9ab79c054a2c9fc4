import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { rulePage, withRuleTables } from "../../cli/schema/ruleTable";
import type { Features } from "../../platform/plans/feature";
import { root } from "../../base/root";
import { features } from "../../platform/features";
import { rules } from "../../policies/rules";

const readme = readFileSync(path.join(root, rulePage), "utf8");

describe("the pack's README", () => {
  it("equals the output of 'make schema'", () => {
    expect(readme).toBe(withRuleTables(features));
  });
});

describe("the tables of rules", () => {
  const directory = mkdtempSync(path.join(tmpdir(), "rule-table-"));
  afterAll(() => {
    rmSync(directory, { recursive: true });
  });
  const write = (name: string, text: string): void => {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), text);
  };
  const subjects = readdirSync(path.join(root, "policies", "rules"), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name);
  const markerOf = (subject: string): string =>
    `<!-- \`make schema\` writes this table: ${subject}. -->`;

  it.each(["", "| stale |\n\n"])("replace %j by the rules of their subject", (old) => {
    const rule = { name: "own-rule", enforcementLevel: "advisory", description: "A | B." };
    write("platform/features/own/rules.ts", `exports.default = ${JSON.stringify([rule])};`);
    const sections = subjects.map((subject) => `${markerOf(subject)}\n\n${old}After.\n\n`);
    write(rulePage, `Before.\n\n${sections.join("")}| other |\n`);
    const page = withRuleTables({ own: {}, without: {} } as unknown as Features, directory)
      .replaceAll(/ +/g, " ")
      .replaceAll(/-{4,}/g, "-");

    const costRows = rules
      .filter(({ name }) => name.startsWith("monthly-cost-"))
      .map(
        (cost) => `| \`${cost.name}\` | ${cost.enforcementLevel ?? ""} | ${cost.description} |\n`,
      );
    expect(page).toContain(
      `${markerOf("cost")}\n\n| Rule | Level | Checks |\n| - | - | - |\n${costRows.join("")}\nAfter.\n`,
    );
    expect(page.match(/(?<=^\| `)[\w-]+/gm)?.toSorted()).toEqual(
      [...rules.map(({ name }) => name), "own-rule"].toSorted(),
    );
    expect(page).toContain(
      "| `own-rule` | advisory | A \\| B. Only with `hybrid:own`. |\n\nAfter.",
    );
    expect(page).not.toContain("stale");
    expect(page).toMatch(/^Before\.\n[^]*\nAfter\.\n\n\| other \|\n$/);
  });

  it("report a page without the marker of a subject", () => {
    const others = subjects.filter((subject) => subject !== "dns");
    write(rulePage, others.map((subject) => `${markerOf(subject)}\n\n`).join(""));
    expect(() => withRuleTables({}, directory)).toThrow(`Fix: add the line ${markerOf("dns")}`);
  });
});
