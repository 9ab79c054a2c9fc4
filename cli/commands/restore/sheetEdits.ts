import { backupSchema } from "../../../config/sections/backup";
import { valueAt } from "../../../base/values";
import { settingsPlace } from "../../../config/problems/wording";
import type { SheetAccess } from "../../backups/sheet/access";
import { forgetSheet, recordSheet } from "../../backups/sheet/record";
import { UsageError } from "../../base/command/exitCodes";
import { indented } from "../../deploy/up/context";
import { readStack } from "../../stack/readStack";
import { stopForProgram } from "../../stack/project/writeSettings";
import { openStack, type RestoreInvocation } from "./context";
import { applyEdits, editLines } from "./stackEdits";

/** Writes the access of the sheet to the stack file, after a question. Each later step reads the bucket by that file. */
export async function adoptAccess(
  invocation: RestoreInvocation,
  { sheet, settings, secrets }: SheetAccess,
): Promise<void> {
  const { directory, stack, terminal } = invocation;
  const [issue] = backupSchema.partial().safeParse(settings).error?.issues ?? [];
  if (issue !== undefined) {
    const field = String(issue.path[0]);
    throw new UsageError(
      `sheet: ${field}: expected ${issue.message}, got "${settings[field] ?? ""}"`,
      "copy the backups to a place that hybrid:backup accepts, and name it on the sheet",
    );
  }
  const { sections, program } = readStack(directory, stack);
  const removed = ["caFile", ...("ca" in settings && settings["ca"] === undefined ? ["ca"] : [])];
  const changes = [
    ...removed
      .filter((key) => "ca" in settings && valueAt(sections, "backup", key) !== undefined)
      .map((key) => ({ path: `backup.${key}` })),
    ...Object.entries(settings).flatMap(([key, value]) =>
      value === undefined ? [] : { path: `backup.${key}`, value },
    ),
  ];
  const lines = editLines({ changes, secrets }).map(indented).join("\n");
  terminal.print(
    `\nThe sheet reaches the backups in another way than ${settingsPlace(stack)}:\n${lines}\nThe restore reads the backups in this way, and the cluster then writes its own there.`,
  );
  // After the owner's edit, the sheet would count as stale, and the next run would not take its keys.
  if (program !== undefined && changes.length > 0 && Object.keys(secrets).length > 0)
    forgetSheet(invocation);
  stopForProgram(invocation, changes);
  const run = await openStack(invocation);
  await terminal.requireConsent(`Write these values to Pulumi.${stack}.yaml?`, run.consent);
  await applyEdits(run, { changes, secrets });
  await recordSheet(invocation.open({ directory, stack }), sheet.version);
  terminal.print(`If nothing is lost, 'hybrid up --stack ${stack}' gives them to the cluster.`);
}
