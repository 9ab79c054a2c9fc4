import { objectsAt } from "../../config/json";
import { lock } from "../doctor/checks/lock";
import { createContext } from "../doctor/createContext";
import { runChecks } from "../doctor/runChecks";
import { writeCredentials } from "../credentials/run";
import { engineFailure, policyPack, runEngine } from "../shared/runEngine";
import { backUpState } from "./backup";
import type { UpContext } from "./context";
import { exportedState } from "./prepare";

/** Saves what a run that did not end has created. @returns the lines that say how to continue */
async function saveIncompleteRun(context: UpContext, next: string): Promise<readonly string[]> {
  const { directory, stack, settings } = context;
  const problems = (await runChecks(createContext(directory, stack, settings), [lock])).filter(
    ({ outcome }) => outcome === "problem",
  );
  const recover = `hybrid recover --stack ${stack}`;
  // The state of a locked stack cannot be backed up.
  if (problems.some(({ subject }) => subject === "lock")) {
    return [
      `The stack is locked, so its state has no current backup. Fix: unless another run is active, ${recover}; then ${next}`,
    ];
  }
  const fix = `Fix: ${problems.length > 0 ? `${recover}, then ` : ""}${next}`;
  const state = await exportedState(stack).catch(() => undefined);
  if (state !== undefined && objectsAt(state, "deployment", "resources").length === 0) return [fix];
  const { remote, task = "" } = await backUpState(context, true);
  // They help to find the cause. A state without a control plane has none.
  await writeCredentials(directory, stack, settings).catch(() => undefined);
  return [
    remote === undefined ? task : `What exists stays, and the state is backed up in ${remote}`,
    fix,
  ];
}

/**
 * Deploys without another preview.
 *
 * @param report of the preview, whose warnings are not repeated
 * @throws Error after a failure or an interruption, when the state is backed up
 */
export async function deploy(context: UpContext, report: string): Promise<void> {
  const { stack, progress, interruption, logFile } = context;
  const announce = (): void => {
    progress.say(
      "stopping: the steps in progress end first. Another Ctrl-C kills Pulumi, and 'hybrid recover' must follow",
    );
  };
  interruption.addEventListener("abort", announce);
  const result = await progress.phase("deploying", () =>
    runEngine(["up", "--yes", "--skip-preview", ...policyPack], { stack, logFile, progress }),
  );
  interruption.removeEventListener("abort", announce);
  if (result.code === 0) {
    const warnings = [...result.output.matchAll(/^ +warning: (.*)/gm)]
      .filter(([, message = ""]) => !report.includes(message.trim()))
      .map(([line]) => line.trim());
    progress.say([...new Set(warnings), `${stack}: deployed`].join("\n"));
    return;
  }
  const again = `hybrid up --stack ${stack}`;
  const [cause, next] = interruption.aborted
    ? ["interrupted: the deployment is incomplete", again]
    : [engineFailure("up", result, context), `correct the cause, and run ${again}`];
  throw new Error([cause, ...(await saveIncompleteRun(context, next))].join("\n"));
}
