import { readFileSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../base/fixableError";
import { packageDirectory } from "../../base/root";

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

export interface GeneratedTable {
  readonly header: Row;
  readonly rows: readonly Row[];
  /** Its marker names it, so that a page can have several tables. */
  readonly subject?: string;
}

const markerOf = ({ subject }: GeneratedTable): string =>
  `<!-- \`make schema\` writes this table${subject === undefined ? "" : `: ${subject}`}. -->`;

const leadingTable = /^\n+(?:\|.*\n)*/;

/** The text of a page, with each table below its marker. */
export function withTables(
  file: string,
  tables: readonly GeneratedTable[],
  directory = packageDirectory,
): string {
  let page = readFileSync(path.join(directory, file), "utf8").replaceAll("\r\n", "\n");
  for (const generated of tables) {
    const marker = markerOf(generated);
    const [before, after] = page.split(marker);
    if (before === undefined || after === undefined) {
      throw new FixableError(`${file}: has no place for its table`, `add the line ${marker}`);
    }
    const rest = after.replace(leadingTable, (old) => (old.includes("|") ? "" : "\n"));
    page = `${before}${marker}\n\n${table(generated.header, generated.rows)}${rest}`;
  }
  return page;
}

/** The text of a page with one table. */
export const withTable = (file: string, header: Row, rows: readonly Row[]): string =>
  withTables(file, [{ header, rows }]);
