import { readJournal } from "../../backups/loss/journal";
import { printStatus } from "../../health/status/printStatus";
import { talosAccessOf } from "../../health/status/reboots";
import type { Invocation } from "../../stack/command";
import { wantedOf } from "../../stack/wantedSettings";

export function run(context: Invocation<{ readonly json: boolean }>): Promise<number> {
  const wanted = wantedOf(context.directory, context.stack);
  for (const finding of wanted.findings ?? []) context.terminal.warn(finding);
  const isRestoring = readJournal(context) !== undefined;
  return printStatus(
    context,
    { ...wanted, isRestoring },
    context.options.json,
    talosAccessOf(context),
  );
}
