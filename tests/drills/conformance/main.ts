import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { command } from "../../../cli/base/command/runMain";
import { features } from "../../../platform/features";
import { checkCharts } from "./charts/check";
import { declaredBy } from "./charts/program";
import { exitCodeOf, reportOf } from "./charts/report";
import { select } from "./charts/selection";
import { chartFolder } from "./charts/sources";
import { exampleStacks } from "./charts/stacks";
import { checkImages } from "./images";
import { pinnedImages } from "./pinnedImages";
import { checkPlugins } from "./plugins";

/*
 * `make conformance NAME=<names> CHARTS=<folder>`.
 * Exit code 0: everything passed; 1: a difference, or a missing image; 2: neither, but something was not checked.
 */

command(async (signal) => {
  const text = { type: "string", default: "" } as const;
  const { values } = parseArgs({ options: { name: text, charts: text } });
  const { charts, hasPlugins, hasImages, isEverything } = select(values.name, features);
  const folder = values.charts === "" ? undefined : chartFolder(values.charts);
  const codes = hasPlugins ? [await checkPlugins()] : [];
  const progress = (step: string): void => void process.stderr.write(`${step} …\n`);
  const rendered: string[] = [];
  if (charts.length > 0) {
    const directory = mkdtempSync(path.join(tmpdir(), "hybrid-conformance-"));
    try {
      const results = await checkCharts({
        charts,
        folder,
        isEverything,
        directory,
        signal,
        declared: () => declaredBy(exampleStacks(features), path.join(directory, "stacks"), signal),
        progress,
      });
      process.stdout.write(reportOf(results));
      codes.push(exitCodeOf(results));
      rendered.push(...results.flatMap(({ images }) => [...images]));
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }
  if (hasImages) {
    const { report, code } = await checkImages([...pinnedImages(), ...rendered], signal, progress);
    process.stdout.write(report);
    codes.push(code);
  }
  return codes.includes(1) ? 1 : Math.max(...codes);
});
