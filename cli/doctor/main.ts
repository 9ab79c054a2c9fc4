import { parseArgs } from "node:util";
import { nearest } from "../../config/nearest";
import { loadSettings } from "../../config/stackSettings";
import { features } from "../../features";
import { runMain } from "../shared/command";
import type { Check } from "./check";
import { checksFor, checks as coreChecks } from "./checks";
import { createContext } from "./createContext";
import { formatJson, formatText, maskSecrets } from "./report";
import { exitCode, runChecks } from "./runChecks";

/*
 * `make doctor`, or `node start.js cli/doctor/main.ts --stack <name> [--json] [--only <check>]…` in the directory
 * of Pulumi.yaml: checks the requirements of a deployment, and changes nothing. Exit code 0: no problem;
 * 1: a problem; 2: no problem, but a check could not run; 3: invalid arguments or stack file.
 */

/** The checks of `--only`; all without it. @throws Error for an unknown name */
function selectChecks(checks: readonly Check[], only: readonly string[]): readonly Check[] {
  const names = checks.map(({ name }) => name);
  const unknownName = only.find((name) => !names.includes(name));
  if (unknownName !== undefined) {
    const site = coreChecks.find(({ name }) => name === unknownName)?.site;
    if (site !== undefined) {
      throw new Error(
        `--only: the stack has no node at the site ${site}, got '${unknownName}'. Fix: use one of ${names.join(", ")}`,
      );
    }
    const suggestion = nearest(unknownName, names);
    const fix = suggestion === undefined ? "" : `; did you mean '${suggestion}'?`;
    throw new Error(
      `--only: unknown check, got '${unknownName}'${fix}\nThe checks are ${names.join(", ")}`,
    );
  }
  return checks.filter(({ name }) => only.length === 0 || only.includes(name));
}

function parseArguments(args: readonly string[]) {
  const { values } = parseArgs({
    args: [...args],
    options: {
      stack: { type: "string" },
      json: { type: "boolean", default: false },
      only: { type: "string", multiple: true, default: [] },
    },
  });
  return { ...values, stack: values.stack ?? "prod" };
}

async function main(): Promise<number> {
  const { stack, json, only } = parseArguments(process.argv.slice(2));
  const directory = process.cwd();
  const context = createContext(directory, stack, loadSettings(directory, stack, features));
  const selected = selectChecks(checksFor(context.settings), only);
  if (!json) process.stderr.write(`running ${selected.length} checks; nothing is changed …\n`);
  const results = await runChecks(context, selected);
  const secrets = Object.values(await context.secrets().catch(() => ({})));
  const report = json ? formatJson(stack, results) : formatText(results);
  process.stdout.write(maskSecrets(report, secrets));
  return exitCode(results);
}

runMain(main, () => 3);
