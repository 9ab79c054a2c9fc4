import { readFileSync } from "node:fs";
import { join } from "node:path";
import { rules } from "../../policies/rules";
import { formerRules } from "../../policies/engine/unknownSettings";

const readme = readFileSync(join(__dirname, "../../policies/README.md"), "utf8");

/** Cells of the rows that begin with a name in backticks. */
const rows = readme.split("\n").flatMap((line) => {
  const cells = line.split("|").map((cell) => cell.trim());
  return /^\| `[a-z-]+` +\| (mandatory|advisory)/.test(line) ? [cells.slice(1, -1)] : [];
});

describe("the pack's README", () => {
  it("has a row for each rule, with its level and description", () => {
    expect(rows).toEqual(
      rules.map(({ name, enforcementLevel, description }) => [
        `\`${name}\``,
        enforcementLevel,
        description,
      ]),
    );
  });

  it("names the rules of earlier releases", () => {
    expect(formerRules.filter((name) => !readme.includes(`\`${name}\``))).toEqual([]);
  });
});
