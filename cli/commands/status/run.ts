import { readJournal } from "../../backups/loss/journal";
import { printStatus } from "../../health/status/printStatus";
import type { Invocation } from "../../stack/command";
import { wantedOf } from "../../stack/wantedSettings";

export const run = (context: Invocation<{ readonly json: boolean }>): Promise<number> =>
  printStatus(
    context,
    {
      ...wantedOf(context.directory, context.stack),
      isRestoring: readJournal(context) !== undefined,
    },
    context.options.json,
  );
