/** Formats rows as aligned columns, indented by two spaces and without trailing spaces. */
export function table(rows: readonly (readonly string[])[]): string {
  const widths: number[] = [];
  for (const row of rows) {
    for (const [index, cell] of row.entries()) {
      widths[index] = Math.max(widths[index] ?? 0, cell.length);
    }
  }
  const line = (row: readonly string[]): string =>
    row
      .map((cell, index) => cell.padEnd(widths[index] ?? 0))
      .join("  ")
      .trimEnd();
  return rows.map((row) => `  ${line(row)}`).join("\n");
}

/** A table below its title; nothing without rows. */
export const titledTable = (
  title: string,
  rows: readonly (readonly string[])[],
): readonly string[] => (rows.length === 0 ? [] : [`${title}\n${table(rows)}`]);
