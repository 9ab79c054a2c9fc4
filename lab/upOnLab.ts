import { copyFileSync, existsSync, rmSync } from "node:fs";
import path from "node:path";
import { labProjectFolder, labStack } from "../cli/stack/selectStack";
import { causeOf, changesOf, EngineSteps, warningsOf } from "../cli/stack/state/engineOutput";
import type { Progress } from "../cli/base/terminal/progress";
import { run, type RunResult } from "../base/processes";
import { type Lab, LabError } from "./lab";
import { hybridProgram, inLabProject, labUpOptions, upLogFile } from "./operatorShell";
import { withHetznerApi } from "./hetznerApi";
import { forSourceFile } from "./stackFile/messages";
import { makeLab, type SourceRecord } from "./stackFile/source";

interface UpRequest {
  readonly record: SourceRecord;
  /** Shows the output of the command with `--verbose`, and otherwise what it waits for. */
  readonly progress: Progress;
  readonly interruption: AbortSignal;
}

interface UpResult {
  /** Such as `3 created, 140 unchanged`. */
  readonly changes: string;
  readonly warnings: readonly string[];
}

const overridesFile = "plan-guard.yaml";

function startUp(lab: Lab, { progress, interruption }: UpRequest): Promise<RunResult> {
  const { cwd, env } = inLabProject(lab, labProjectFolder);
  const [overrides, copy] = [path.join(lab.root, overridesFile), path.join(cwd, overridesFile)];
  if (existsSync(overrides)) copyFileSync(overrides, copy);
  else rmSync(copy, { force: true });
  const args = [...hybridProgram, "up", "--stack", labStack, "--verbose", ...labUpOptions];
  const steps = new EngineSteps();
  return withHetznerApi(lab, (HCLOUD_ENDPOINT) => {
    interruption.throwIfAborted();
    return run(process.execPath, args, {
      cwd,
      env: { ...env, HCLOUD_ENDPOINT },
      interrupts: "program",
      onOutput: (text) => {
        steps.read(text);
        progress.status(steps.status || "waiting for the preview");
        progress.log(text);
      },
    });
  });
}

/** What the engine has printed during the update; empty if the command has ended before it. */
const updateIn = ({ stdout }: RunResult): string => /^Updating \([^]*/m.exec(stdout)?.[0] ?? "";

/** The titles of phases, and what the engine prints during a refresh. */
const progressLines = /^.* …\n|^Refreshing \([^]*?^Duration: .*\n/gm;

/** The findings and the error of the command, with the lab's log, the lab's command and the owner's stack file. */
function failureOf(lab: Lab, result: RunResult, { record, progress }: UpRequest): string {
  const update = updateIn(result);
  const findings = update === "" ? result.stdout.replaceAll(progressLines, "") : causeOf(update);
  const relative = path.relative(".", lab.logFile);
  const error = (result.stderr.trim() || `'hybrid up' failed with exit code ${result.code}`)
    .replaceAll(upLogFile, () => (relative.startsWith("..") ? lab.logFile : relative))
    .replaceAll(`hybrid up --stack ${labStack}`, () => makeLab(record.file));
  const restart = update === "" ? "" : "\nTo start from the beginning: hybrid lab down";
  const parts = [progress.isVerbose ? "" : findings.trim(), error + restart];
  return forSourceFile(parts.filter(Boolean).join("\n\n"), record);
}

/** Pulumi's own count leaves out the default providers. */
async function unchangedCount({ cli }: Lab): Promise<number> {
  const { resources } = (await cli.state()).deployment;
  return resources.filter(({ urn }) => !/::pulumi:providers:[^:]+::default/.test(urn)).length;
}

/**
 * Runs `hybrid up` on a lab, with the project's overrides of the plan guard.
 *
 * @throws LabError if the command fails
 */
export async function upOnLab(lab: Lab, request: UpRequest): Promise<UpResult> {
  const result = await startUp(lab, request);
  if (result.code !== 0) throw new LabError(failureOf(lab, result, request));
  const update = updateIn(result);
  const [changes, warnings] =
    update === ""
      ? [`${await unchangedCount(lab)} unchanged`, result.stdout.match(/^warning: .*/gm) ?? []]
      : [changesOf(update), warningsOf(update)];
  return { changes, warnings: warnings.map((warning) => forSourceFile(warning, request.record)) };
}
