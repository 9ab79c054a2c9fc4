import type { ExportedState } from "../../config/pulumi/state";
import { engineFailure, runEngine } from "../shared/runEngine";
import type { UpContext } from "./context";

/** Refreshes the resources whose URNs match. @param fix ends the message of a failure */
export async function refresh(
  context: UpContext,
  title: string,
  urns: readonly string[],
  fix: string,
): Promise<void> {
  const { stack, progress, logFile } = context;
  const targets = urns.flatMap((urn) => ["--target", urn]);
  const result = await progress.phase(title, () =>
    runEngine(["refresh", "--yes", "--skip-preview", ...targets], { stack, logFile, progress }),
  );
  if (result.code !== 0) {
    throw new Error(
      `${engineFailure("refresh", result, context)}. Nothing was deployed. Fix: ${fix}`,
    );
  }
}

/**
 * Reads the Kubernetes objects of the state from the cluster, so that the plan restores what was changed or deleted
 * by hand. Machines are left out: their refresh needs every site.
 *
 * @returns whether the state may have changed
 */
export async function refreshObjects(context: UpContext, state: ExportedState): Promise<boolean> {
  const urns = state.deployment.resources
    .filter(({ custom, type }) => custom === true && type.startsWith("kubernetes:"))
    .map(({ urn }) => urn);
  if (urns.length === 0) return false;
  await refresh(context, "reading the objects of the cluster", urns, "hybrid doctor");
  return true;
}
