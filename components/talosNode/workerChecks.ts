import assert from "node:assert";
import { hasEngine, isInline } from "../../base/pulumi/run";
import { withAddedWorkers } from "../../config/addedWorkers";
import { judgingOfRun } from "../../config/judgingOfRun";
import { formatProblem } from "../../config/problems/configError";
import { throwProblems } from "../../config/problems/inCode";
import { isError, type Problem } from "../../config/problems/problem";
import { guardRun } from "../../config/problems/refusal";
import { warn } from "../../config/problems/wording";
import type { NodeSettings, Settings } from "../../config/sections/settings";
import { ofCluster } from "../shared/run/ofCluster";
import { validationOf } from "../shared/run/platform";

/** The TalosNodes of one cluster. */
interface Workers {
  /** The argument `node` of each. */
  readonly written: unknown[];
  /** Set while the resources of the cluster wait for a further worker. */
  onAdded?: () => void;
}

const workersOf = ofCluster((): Workers => ({ written: [] }));

/** The argument `node` of each TalosNode that a cluster has so far. */
export const writtenWorkers = (settings: Settings): readonly unknown[] =>
  workersOf(settings).written;

/** @throws ConfigError if there is an error */
function report(found: readonly Problem[]): void {
  throwProblems(found.filter(isError));
  for (const problem of found) void warn(formatProblem(problem));
}

/**
 * Checks one more worker of a cluster.
 *
 * @returns the settings with all workers so far, and this one with its defaults
 * @throws ConfigError
 */
export function addWorker(
  alone: Settings,
  entry: unknown,
): { readonly settings: Settings; readonly node: NodeSettings } {
  const workers = workersOf(alone);
  const judging = { ...judgingOfRun(), awaitsWorkers: true };
  const written = [...workers.written, entry];
  const { settings = alone, found } = withAddedWorkers(
    validationOf(alone),
    alone,
    written,
    judging,
  );
  report(found);
  workers.written.push(entry);
  workers.onAdded?.();
  const node = settings.addedWorkers?.at(-1);
  assert(node);
  return { settings, node };
}

/** Resolves with false if the program has nothing left to do. */
function nextWorker(workers: Workers): Promise<boolean> {
  // An inline program and a test share their process, so nothing shows their end before the resources exist.
  if (isInline() || !hasEngine()) return Promise.resolve(false);
  return new Promise((resolve) => {
    const onEnd = (): void => {
      resolve(false);
    };
    process.once("beforeExit", onEnd);
    workers.onAdded = () => {
      process.off("beforeExit", onEnd);
      resolve(true);
    };
  });
}

async function checkWhole(alone: Settings): Promise<void> {
  // The wait lets the program create its TalosNodes.
  const workers = workersOf(await Promise.resolve(alone));
  const check = (): readonly Problem[] =>
    withAddedWorkers(validationOf(alone), alone, workers.written, judgingOfRun()).found;
  let found = check();
  while (found.some(isError) && (await nextWorker(workers))) found = check();
  report(found);
}

/** Runs the checks that count TalosNodes, such as those of the GPU and the memory. `guarded` resources wait for them. */
export const guardWithWorkers = (alone: Settings): void => void guardRun(checkWhole(alone));
