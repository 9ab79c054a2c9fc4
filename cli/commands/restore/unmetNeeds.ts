import { newClusterNeeds } from "../../../config/checks/services/newClusterNeeds";
import { formatProblem } from "../../../config/problems/configError";
import type { Settings } from "../../../config/sections/settings";
import type { Recovery } from "../../backups/loss/record";

/** Warnings for the overrides that the running cluster could meet, and that a new one cannot. */
export const unmetNeeds = (
  { settings, stack }: { readonly settings: Settings; readonly stack: string },
  { isNewCluster }: Pick<Recovery, "isNewCluster">,
): readonly string[] =>
  (isNewCluster ? newClusterNeeds(settings) : []).map(
    (problem) => `warning: ${formatProblem(problem, stack)}`,
  );
