import type { RunOptions } from "../../../base/processes";
import { stepsTakenVariable } from "../../../config/run/skippedSteps";
import { migratesVariable } from "../../../migrations/steps";
import { runChecks } from "../../health/checks/runChecks";
import { lock } from "../../health/doctor/lock";
import { writeCredentials } from "../../stack/cluster/credentials";
import { removeCorruptAttributes } from "../../stack/state/lock";
import { engineFailure, policyPack, runEngine } from "../../stack/state/runEngine";
import { backUpAfterRun } from "./backup";
import type { UpContext } from "./context";
import type { Prepared } from "./prepare";
import { DeploymentWatch } from "./watch";

/** Saves what a run that did not end has created. @returns the lines that say how to continue */
async function saveIncompleteRun(context: UpContext, next: string): Promise<readonly string[]> {
  const { stack } = context;
  await context.state.backendUrl().then(removeCorruptAttributes, () => undefined);
  const problems = (await runChecks(context, [lock])).filter(
    ({ outcome }) => outcome === "problem",
  );
  const recover = `hybrid recover --stack ${stack}`;
  // The state of a locked stack cannot be backed up.
  if (problems.some(({ subject }) => subject === "lock")) {
    return [
      `The stack is locked, so its state has no current backup. Fix: unless another deployment is active, ${recover}; then ${next}`,
    ];
  }
  const fix = `Fix: ${problems.length > 0 ? `${recover}, then ` : ""}${next}`;
  const state = await context.state.overview().catch(() => undefined);
  if (state?.deployment.resources.length === 0) return [fix];
  const { remote, tasks = [] } = await backUpAfterRun(context, true);
  // They help to find the cause. A state without a control plane has none.
  await writeCredentials(context).catch(() => undefined);
  return [
    remote === undefined
      ? tasks.join("\n")
      : `What exists stays, and the state is backed up in ${remote}`,
    fix,
  ];
}

/** @returns the cause and the next step */
function explainFailure(
  ofEngine: string,
  { wrongImages, withEmptyShares, hasOtherFailures }: DeploymentWatch,
  again: string,
): readonly [string, string] {
  const lines = [
    ...wrongImages.map(
      (image) => `stopped waiting: the image does not exist or is private, got "${image}"`,
    ),
    ...withEmptyShares.map((app) => `stopped waiting: a share lacks the files of ${app}`),
  ];
  if (lines.length === 0) return [ofEngine, `correct the cause, and run ${again}`];
  const restarts = withEmptyShares.map((app) => `hybrid app restart ${app} --empty-share`);
  return [
    [...(hasOtherFailures ? [ofEngine] : []), ...lines].join("\n"),
    restarts.length > 0
      ? `if the share is lost, run 'hybrid restore'. To start without its files: ${[...restarts, again].join(" && ")}`
      : `correct the image or the credentials of its registry, and run ${again}`,
  ];
}

/**
 * Deploys without another preview, and does not repeat its warnings. The caller has migrated the state, checked the
 * bucket, and taken the backups before new versions.
 *
 * @throws Error after a failure or an interruption, when the state is backed up
 */
export async function deploy(
  context: UpContext,
  { warnings: seen, plan }: Pick<Prepared, "warnings" | "plan">,
): Promise<void> {
  const { stack, progress, interruption } = context;
  const announce = (): void => {
    progress.say(
      "stopping: the steps in progress end first. Another Ctrl-C kills Pulumi, and 'hybrid recover' must follow",
    );
  };
  interruption.addEventListener("abort", announce);
  let interruptEngine = (): boolean => false;
  // A second interrupt would kill the engine.
  const watch = new DeploymentWatch(context, plan, () => interruption.aborted || interruptEngine());
  const options: RunOptions = {
    env: { ...process.env, [migratesVariable]: "true", [stepsTakenVariable]: "true" },
    onStart: (engine) => (interruptEngine = () => engine.kill("SIGINT")),
    onOutput: (text) => {
      watch.steps.read(text);
    },
  };
  const result = await progress.phase("deploying", () =>
    watch.during(
      runEngine(context, ["up", "--yes", "--skip-preview", ...policyPack(context)], options),
    ),
  );
  interruption.removeEventListener("abort", announce);
  if (result.code === 0) {
    const warnings = [...result.output.matchAll(/^ +warning: (.*)/gm)]
      .filter(([, message = ""]) => !seen.some((text) => text.includes(message.trim())))
      .map(([line]) => line.trim());
    progress.say([...new Set(warnings), `${stack}: deployed`].join("\n"));
    return;
  }
  const again = `hybrid up --stack ${stack}`;
  const [cause, next] = interruption.aborted
    ? ["interrupted: the deployment is incomplete", again]
    : explainFailure(engineFailure("up", result, context), watch, again);
  throw new Error(
    [cause, ...watch.reasons, ...(await saveIncompleteRun(context, next))].join("\n"),
  );
}
