import { restoreScript, salvageScript } from "../../../platform/apps/components/backupScripts";
import { FixableError } from "../../../base/fixableError";
import { printable } from "../../base/terminal/printable";
import type { Application } from "../../stack/cluster/application";
import { runStep } from "../../stack/cluster/job";
import type { JobStep } from "../../stack/cluster/jobStep";

/** A restore has written all intact files, and none of those that the message lists. */
export class LostFilesError extends FixableError {}

/** Runs the Job that writes a backup to volumes. @throws LostFilesError only with `salvages` */
export async function writeFiles(app: Application, step: JobStep, salvages = false): Promise<void> {
  const script = salvages
    ? { script: salvageScript, results: /^lost / }
    : { script: restoreScript };
  const lines = await runStep(app, { ...step, ...script });
  const [count, ...paths] = lines.map((line) => printable(line.slice("lost ".length)));
  if (count === undefined) return;
  const others = Number(count) - paths.length;
  throw new LostFilesError(
    [
      `${app.name}: these files are damaged in the backup, and are not restored:`,
      ...paths.map((path) => path.replace(/^\/volumes\/([^/]+)/, "  volume $1: ")),
      ...(others > 0 ? [`  and ${others} more`] : []),
    ].join("\n"),
  );
}
