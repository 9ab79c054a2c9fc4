import { existsSync } from "node:fs";
import path from "node:path";
import type { ExportedState } from "../../../base/pulumi/state";
import { exitCodes } from "../../base/command/exitCodes";
import { exitCodeOfResults } from "../../health/checks/runChecks";
import { defaultTimeoutSeconds } from "../../health/verify/checkNames";
import { extended } from "../../stack/context";
import { isRepeated } from "../../stack/state/stateEdits";
import { canAsk, type UpContext } from "./context";

/** A deployment creates the Gateway late, so a cluster without it was never finished. */
export const hasGateway = ({ deployment }: ExportedState): boolean =>
  deployment.resources.some(({ type }) => type.endsWith(":Gateway"));

/** A deployment that failed after the Gateway has left a resource that was never ready. */
export const isFirstDeployment = (directory: string, state: ExportedState): boolean =>
  !existsSync(path.join(directory, "kubeconfig")) ||
  !hasGateway(state) ||
  state.deployment.resources.some(
    (resource) =>
      resource.initErrors !== undefined &&
      !isRepeated(resource) &&
      resource.created === resource.modified,
  );

/**
 * Runs `hybrid verify` if the owner agrees. Otherwise it prints the command. `--yes` agrees to the deployment only.
 *
 * @returns the exit code
 */
export async function offerVerification(context: UpContext): Promise<number> {
  const { stack, progress, terminal } = context;
  const subjects = "network, DNS, HTTPS, volumes and secrets";
  progress.say("");
  const question = `Test its ${subjects} now, with a few temporary pods and volumes?`;
  if (!canAsk(context) || !(await terminal.confirm(question))) {
    progress.say(`To test its ${subjects}: hybrid verify --stack ${stack}`);
    return exitCodes.success;
  }
  // They load Pulumi's SDK.
  const { verifyCluster } = await import("../../health/verify/verifyCluster");
  const { reportText } = await import("../../health/verify/report");
  const { cluster, credentialFiles } = await context.administrator();
  const results = await verifyCluster(extended(context, { cluster }), {
    talosconfig: credentialFiles.TALOSCONFIG,
    only: [],
    timeoutSeconds: defaultTimeoutSeconds,
  });
  progress.say(`\n${reportText(results)}`);
  return exitCodeOfResults(results);
}
