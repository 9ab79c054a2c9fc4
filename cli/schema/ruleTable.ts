import { readFileSync } from "node:fs";
import path from "node:path";
import type { Policies } from "@pulumi/policy";
import type { Features } from "../../config/features/feature";
import { featureFile } from "../../config/features/featureFile";
import { packageDirectory } from "../../config/root";
import { rules } from "../../policies/rules";

export const rulePage = "policies/README.md";

const marker = "<!-- `make schema` writes this table. -->";

type Row = readonly string[];

const rowsOf = (policies: Policies, suffix = ""): readonly Row[] =>
  policies.map(({ name, enforcementLevel = "mandatory", description }) => [
    `\`${name}\``,
    enforcementLevel,
    description.replaceAll("|", "\\|") + suffix,
  ]);

/** A Markdown table, aligned as Prettier aligns it. */
function table(header: Row, rows: readonly Row[]): string {
  const widths = header.map((_, column) =>
    Math.max(...[header, ...rows].map((row) => row[column]?.length ?? 0)),
  );
  return [header, widths.map((width) => "-".repeat(width)), ...rows]
    .map(
      (row) => `| ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(" | ")} |\n`,
    )
    .join("");
}

/**
 * The pack's README with the current table of rules: those of the core, then those of each feature.
 *
 * @param directory the folder that contains `policies` and `features`
 */
export function withRuleTable(features: Features, directory = packageDirectory): string {
  const page = readFileSync(path.join(directory, rulePage), "utf8").replaceAll("\r\n", "\n");
  const [before, after] = page.split(marker);
  if (before === undefined || after === undefined) {
    throw new Error(`${rulePage}: has no place for the rules. Fix: add the line ${marker}`);
  }
  const ofFeatures = Object.keys(features).flatMap((key) =>
    rowsOf(
      (featureFile(key, "rules", directory) ?? []) as Policies,
      ` Only with \`hybrid:${key}\`.`,
    ),
  );
  const current = table(["Rule", "Level", "Checks"], [...rowsOf(rules), ...ofFeatures]);
  return `${before}${marker}\n\n${current}${after.replace(/^\n+(?:\|.*\n)*/, (old) => (old.includes("|") ? "" : "\n"))}`;
}
