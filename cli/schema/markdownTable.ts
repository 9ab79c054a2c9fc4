import { readFileSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../config/base/fixableError";
import { packageDirectory } from "../../config/base/root";

const marker = "<!-- `make schema` writes this table. -->";

export type Row = readonly string[];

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

/** A Markdown table without alignment, for the pages that Prettier leaves alone. */
export const compactTable = (header: Row, rows: readonly Row[]): string =>
  [header, header.map(() => "---"), ...rows]
    .map((row) => `| ${row.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`)
    .join("\n");

/** The pages that a message names become links, for a page in a folder of `docs/`. */
export const withLinks = (text: string): string =>
  text.replaceAll(/docs\/((?:\w+\/)+([\w-]+\.md)(?:#[\w-]+)?)/g, "[$2](../$1)");

/** The text of a page, with this table below its marker. */
export function withTable(
  file: string,
  header: Row,
  rows: readonly Row[],
  directory = packageDirectory,
): string {
  const page = readFileSync(path.join(directory, file), "utf8").replaceAll("\r\n", "\n");
  const [before, after] = page.split(marker);
  if (before === undefined || after === undefined) {
    throw new FixableError(`${file}: has no place for its table`, `add the line ${marker}`);
  }
  return `${before}${marker}\n\n${table(header, rows)}${after.replace(/^\n+(?:\|.*\n)*/, (old) => (old.includes("|") ? "" : "\n"))}`;
}
