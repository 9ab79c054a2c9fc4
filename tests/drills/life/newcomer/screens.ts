import { existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { DrillContext } from "../../harness/drill";

export type OwnValues = readonly (readonly [string, string])[];

/** Without what differs between two runs: numbers, ids, and where a line is continued. */
const wordsOf = (screen: string): string =>
  screen
    .replaceAll(/\b[\da-f]{8}\b|\d+/g, "0")
    .replaceAll(/\s+/g, " ")
    .trim();

/**
 * Compares an output with its file in `tests/screens`. With `RECORD=1`, it writes the file.
 *
 * @param ownValues each value of the lab, with that of the manual
 */
export function checkScreen(
  context: DrillContext,
  name: string,
  output: string,
  ownValues: OwnValues,
): void {
  const file = path.join(context.stage.options.root, "tests", "screens", `${name}.txt`);
  // A real terminal has the phases only in its status line.
  const lasting = output
    .replaceAll("\r", "")
    .replaceAll(/^.* …\n/gm, "")
    // Only a busy machine waits this long.
    .replaceAll(/^\S+: (\d+ done|waiting for ).*\n( {2}.*\n)*/gm, "");
  const screen = `${ownValues.reduce((text, [own, shown]) => text.replaceAll(own, shown), lasting).trim()}\n`;
  if (process.env["RECORD"]) writeFileSync(file, screen);
  const recorded = existsSync(file) ? readFileSync(file, "utf8") : "";
  context.check(`the screen ${name}`, wordsOf(screen) === wordsOf(recorded) || screen, true);
}
