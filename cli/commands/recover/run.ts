// @lazyImports
import { existsSync } from "node:fs";
import { recoveryVariable } from "../../../config/run/recoveryRun";
import { refuseMisreadValues } from "../../../platform/stackFile/rewriteGuard";
import { UsageError } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import { removeCorruptAttributes, unlock } from "../../stack/state/lock";
import { recoverAttachments } from "./attachments";
import { recover } from "./recoverStack";

interface Options {
  readonly attachments: boolean;
  readonly snapshot: string | undefined;
  readonly yes: boolean;
}

export async function run(context: Invocation<Options>): Promise<number> {
  const { attachments, snapshot, yes } = context.options;
  if (attachments) return recoverAttachments(context, snapshot, yes);
  if (snapshot !== undefined)
    throw new UsageError("--snapshot: has no effect without --attachments", "add that");
  const { stack, hetzner, terminal } = context;
  const stackFile = `Pulumi.${stack}.yaml`;
  if (existsSync(stackFile)) refuseMisreadValues(stackFile, stack, terminal.warn);
  const pulumi = context.pulumi.with({
    env: { ...process.env, [recoveryVariable]: "true" },
    interrupts: "program",
    // The last line of a failed preview does not have its cause.
    explain: (error) => error,
  });
  // Reading them prints each as a warning.
  if (context.findings.length > 0)
    terminal.note("note: a finding stops 'hybrid up', and not this command");
  const url = await pulumi.backendUrl();
  for (const file of removeCorruptAttributes(url))
    terminal.print(`removed the corrupt file ${file}`);
  return recover(
    {
      directory: context.directory,
      stack,
      pulumi,
      unlock: () => unlock(pulumi, url),
      findNumber: hetzner.findId,
      nextCommand: `hybrid up --stack ${stack}`,
    },
    terminal.print,
  );
}
