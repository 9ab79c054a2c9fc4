import { existsSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../../base/fixableError";
import { nearest } from "../../../base/nearest";
import { UsageError } from "../../base/command/exitCodes";
import { maskSecrets } from "../../base/terminal/printable";
import type { Check } from "../../health/checks/check";
import { formatJson, formatText } from "../../health/checks/report";
import { exitCodeOfResults, runChecks } from "../../health/checks/runChecks";
import { checksFor, coreChecks } from "../../health/doctor";
import { withUnsetBuckets } from "../../health/doctor/undeployed";
import type { Invocation } from "../../stack/command";
import { extended } from "../../stack/context";
import { isOutsideItsLab, refuseLab } from "../../stack/refuseLab";
import { labDirectoryIn, labProjectFolder } from "../../stack/selectStack";
import { readSettings } from "../../stack/settings";

interface Options {
  readonly json: boolean;
  readonly only: readonly string[];
}

/** The checks of `--only`; all without it. @throws UsageError for an unknown name */
function selectChecks(checks: readonly Check[], only: readonly string[]): readonly Check[] {
  const names = checks.map(({ name }) => name);
  const unknownName = only.find((name) => !names.includes(name));
  if (unknownName !== undefined) {
    const site = coreChecks().find(({ name }) => name === unknownName)?.site;
    if (site !== undefined) {
      throw new UsageError(
        `--only: the stack has no node at the site ${site}, got '${unknownName}'`,
        `use one of ${names.join(", ")}`,
      );
    }
    const suggestion = nearest(unknownName, names);
    const fix = suggestion === undefined ? "" : `; did you mean '${suggestion}'?`;
    throw new UsageError(
      `--only: unknown check, got '${unknownName}'${fix}\nThe checks are ${names.join(", ")}`,
    );
  }
  return checks.filter(({ name }) => only.length === 0 || only.includes(name));
}

/** The checks that contact nobody. */
const localChecks: readonly string[] = ["versions", "pins"];

/** With the settings of the lab's copy. Only a clone has a stack file of the lab itself. @throws FixableError */
function withLabSettings(context: Invocation<Options>): Invocation<Options> {
  const directory = [
    path.join(labDirectoryIn(context.directory), labProjectFolder),
    context.directory,
  ].find((folder) => existsSync(path.join(folder, `Pulumi.${context.stack}.yaml`)));
  if (directory === undefined) throw new FixableError("there is no lab", "hybrid lab");
  // The owner's backend has no state of the lab.
  const settings = readSettings(directory, context.stack, { readState: () => undefined });
  return extended(context, { settings });
}

export async function run(invocation: Invocation<Options>): Promise<number> {
  const { stack, state, terminal, options } = invocation;
  const { json } = options;
  const isLab = isOutsideItsLab(stack);
  const context = isLab ? withLabSettings(invocation) : invocation;
  if (!isLab) await context.prepare({ tools: [], passphrase: "optional" });
  const only = isLab && options.only.length === 0 ? localChecks : options.only;
  // One export serves the settings and all checks. Each check that needs it reports its failure.
  if (only.length === 0) await Promise.allSettled([state.decrypted(), state.overview()]);
  const selected = selectChecks(checksFor(context.settings), only);
  if (selected.some(({ name }) => !localChecks.includes(name))) refuseLab(stack);
  if (isLab)
    terminal.note(`this checks only your machine; 'hybrid status --stack ${stack}' checks the lab`);
  if (!json) terminal.note(`running ${selected.length} checks; nothing is changed …`);
  const results = await withUnsetBuckets(context, await runChecks(context, selected));
  const secrets = isLab ? [] : Object.values(await context.secrets().catch(() => ({})));
  const report = json ? formatJson(stack, results) : formatText(results);
  terminal.print(maskSecrets(report, secrets).trimEnd());
  return exitCodeOfResults(results);
}
