import type { ExportedState } from "../../config/pulumi/state";
import { engineFailure, runEngine } from "../shared/runEngine";
import type { UpContext } from "./context";

/**
 * Reads the Kubernetes objects of the state from the cluster, so that the plan restores what was changed or deleted
 * by hand. Machines are left out: their refresh needs every site.
 *
 * @returns whether the state may have changed
 */
export async function refreshObjects(context: UpContext, state: ExportedState): Promise<boolean> {
  const { stack, progress, logFile } = context;
  const targets = state.deployment.resources
    .filter(({ custom, type }) => custom === true && type.startsWith("kubernetes:"))
    .flatMap(({ urn }) => ["--target", urn]);
  if (targets.length === 0) return false;
  const result = await progress.phase("reading the objects of the cluster", () =>
    runEngine(["refresh", "--yes", "--skip-preview", ...targets], { stack, logFile, progress }),
  );
  if (result.code !== 0) {
    throw new Error(
      `${engineFailure("refresh", result, context)}. Nothing was deployed. Fix: hybrid doctor`,
    );
  }
  return true;
}
