import { cpSync, existsSync, mkdirSync, realpathSync, symlinkSync } from "node:fs";
import path from "node:path";
import { entriesOf } from "../../cli/base/tools/cache";
import { chartIn } from "../../cli/base/tools/chart";
import { isChart, programsOf, toolNames, toolOf } from "../../cli/base/tools/recipes";
import { packageDirectory } from "../../base/root";

/** Fills a directory for `HYBRID_CACHE` with the tools of this checkout. Nothing is downloaded or built. */
export function fillToolCache(HYBRID_CACHE: string): void {
  const directory = path.join(packageDirectory, ".tools");
  for (const tool of toolNames.map((name) => toolOf(name))) {
    const { built } = entriesOf(tool, { HYBRID_CACHE });
    const files = programsOf(tool).map((program) => path.join(directory, "bin", program));
    if (built === undefined || existsSync(built) || !files.every(existsSync)) continue;
    mkdirSync(built, { recursive: true });
    if (isChart(tool)) cpSync(chartIn(directory), built, { recursive: true });
    for (const file of files)
      symlinkSync(realpathSync(file), path.join(built, path.basename(file)));
  }
}
