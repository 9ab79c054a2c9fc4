import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { runDrills } from "../../grounds/daemons/run";
import { withDeclaredTools } from "../declaredTools";
import { cannotRun, checksVariable } from "../drill";
import { entry } from "../entry";
import { drillsNamed } from "../registry";
import { withStage } from "../../grounds/cluster/stage";
import { ProcessorTime } from "./processorTime";
import type { Result } from "./record";

/*
 * `chain.ts <directory of the logs> <drill> …`: the runner's process for one lab. It sends each result to the runner,
 * and ends after the first drill that has not passed. An interrupted drill has no result.
 */

entry((signal) => {
  const [logs = "", ...names] = process.argv.slice(2);
  process.on("disconnect", () => process.kill(process.pid, "SIGTERM"));
  const time = new ProcessorTime(process.pid);
  setInterval(() => time.sample(), 1_000);
  return withStage(names[0] ?? "", signal, async (stage) => {
    for (const drill of names.flatMap(drillsNamed)) {
      const checks = path.join(logs, `${drill.name}.checks`);
      writeFileSync(checks, "");
      process.env[checksVariable] = checks;
      const before = time.sample();
      const code = await withDeclaredTools(drill, () => runDrills(stage, [drill]));
      signal.throwIfAborted();
      const failure = code === cannotRun ? "not run" : "failed";
      const result: Result = {
        drill: drill.name,
        outcome: code === 0 ? "passed" : failure,
        checks: readFileSync(checks, "utf8").split("\n").length - 1,
        processorSeconds: Math.round(time.sample() - before),
      };
      await new Promise((resolve) => process.send?.(result, undefined, undefined, resolve));
      if (code !== 0) return code;
    }
    return 0;
  });
});
