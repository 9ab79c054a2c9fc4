import { readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { messageOf } from "../../config/messageOf";
import { decodeText } from "../../config/stackText";
import { applyOverrides, isRefused, readOverrides } from "./overrides";
import { PlanError } from "./planError";
import { planCost } from "./prices";
import { readPlan } from "./readPlan";
import { requireSamePreview } from "./savedPlan";
import { summary } from "./summary";
import { clusterOutages, violations } from "./violations";

/*
 * `make plan-guard PLAN=plan.json`, or `node start.js cli/planGuard/main.ts plan.json`: checks a plan before it is
 * applied. Exit code 0: accepted, possibly with overrides; 1: refused; 2: the input is invalid, so the plan
 * must not be applied.
 */

const refusedCode = 1;
const invalidInputCode = 2;

const usage = `usage: plan-guard [options] <plan.json, or - for standard input>
  --overrides <file>    YAML list of accepted violations, see docs/plan-guard.md
  --saved-plan <file>   the file that 'pulumi preview --save-plan' wrote in the same run
  --summary <file>      write the summary to this file as well, in Markdown`;

function parseArguments(args: readonly string[]) {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        overrides: { type: "string" },
        "saved-plan": { type: "string" },
        summary: { type: "string" },
      },
    });
    const [file] = positionals;
    if (file === undefined || positionals.length > 1) {
      throw new PlanError(`expected one plan, got ${positionals.join(", ") || "none"}`);
    }
    return { file, ...values };
  } catch (error) {
    throw new PlanError(`${messageOf(error)}\n${usage}`);
  }
}

/** Reads and parses a file. Error messages begin with its name. */
function load<T>(file: string, parse: (content: Buffer) => T): T {
  const name = file === "-" ? "standard input" : file;
  try {
    return parse(readFileSync(file === "-" ? 0 : file));
  } catch (error) {
    if (error instanceof PlanError) throw new PlanError(`${name}: ${error.message}`);
    if (!(error instanceof Error && "code" in error)) throw error;
    throw new PlanError(`${name}: cannot be read: ${error.message}`);
  }
}

function main(args: readonly string[]): number {
  const { file, overrides, "saved-plan": savedPlan, summary: summaryFile } = parseArguments(args);
  const today = new Date().toISOString();
  const plan = load(file, (content) => readPlan(decodeText(content)));
  if (savedPlan !== undefined) {
    load(savedPlan, (content) => {
      requireSamePreview(decodeText(content), plan);
    });
  }
  const accepted = overrides === undefined ? [] : load(overrides, readOverrides);
  const verdict = applyOverrides(violations(plan, today), accepted, today);
  const text = summary({
    plan,
    verdict,
    today,
    cost: planCost(plan, today),
    clusters: clusterOutages(plan),
  });
  if (summaryFile !== undefined) writeFileSync(summaryFile, text);
  process.stdout.write(text);
  return isRefused(verdict) ? refusedCode : 0;
}

try {
  process.exitCode = main(process.argv.slice(2));
} catch (error) {
  process.stderr.write(`plan-guard: ${messageOf(error)}\n`);
  process.exitCode = invalidInputCode;
}
