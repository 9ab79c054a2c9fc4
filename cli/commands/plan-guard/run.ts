import { writeFileSync } from "node:fs";
import { decodeLossy } from "../../../base/text";
import { exitCodes } from "../../base/command/exitCodes";
import type { Terminal } from "../../base/terminal/terminal";
import { applyOverrides, isRefused, readOverrides } from "../../deploy/guard/overrides";
import { PlanError } from "../../deploy/guard/planError";
import { planCost } from "../../deploy/guard/prices";
import { readPlan } from "../../deploy/guard/readPlan";
import { summary } from "../../deploy/guard/summary";
import { clusterOutages, violations } from "../../deploy/guard/violations";
import type { Invocation } from "../../stack/command";
import { requireSamePreview } from "./savedPlan";

interface Options {
  readonly overrides: string | undefined;
  readonly savedPlan: string | undefined;
  readonly summary: string | undefined;
  readonly json: boolean;
}

const limitMiB = 256;

/** Reads and parses a file. Error messages begin with its name. */
async function load<T>(
  terminal: Terminal,
  file: string,
  parse: (content: Buffer) => T,
): Promise<T> {
  const name = file === "-" ? "standard input" : file;
  try {
    const content = await terminal.read(file, limitMiB * 1_048_576);
    if (content !== undefined) return parse(content);
    throw new PlanError(`expected at most ${limitMiB} MiB, got more`, "name the right file");
  } catch (error) {
    if (error instanceof PlanError) throw new PlanError(`${name}: ${error.message}`);
    if (!(error instanceof Error && "code" in error)) throw error;
    throw new PlanError(`${name}: cannot be read: ${error.message}`);
  }
}

export async function run({ args, options, terminal, now }: Invocation<Options>): Promise<number> {
  const [file = ""] = args;
  const { overrides, savedPlan, summary: summaryFile, json } = options;
  const today = now.toISOString();
  const plan = await load(terminal, file, (content) => readPlan(decodeLossy(content)));
  if (savedPlan !== undefined) {
    await load(terminal, savedPlan, (content) => {
      requireSamePreview(decodeLossy(content), plan);
    });
  }
  const accepted = overrides === undefined ? [] : await load(terminal, overrides, readOverrides);
  const verdict = applyOverrides(violations(plan, today), accepted, today);
  const text = summary({
    plan,
    verdict,
    today,
    cost: planCost(plan, today),
    clusters: clusterOutages(plan),
  });
  if (summaryFile !== undefined) writeFileSync(summaryFile, text);
  const result = { isRefused: isRefused(verdict), ...verdict };
  if (json) terminal.json(result);
  else terminal.streams.stdout.write(text);
  return result.isRefused ? exitCodes.failure : exitCodes.success;
}
