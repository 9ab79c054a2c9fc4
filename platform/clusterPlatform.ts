import type { Settings } from "../config/sections/settings";
import type { JsonObject } from "../config/base/json";
import { volumeProblems } from "../config/deployed/apps/changes";
import { appsInState } from "../components/apps/deployedApps";
import { completeAppsOf } from "../config/checks/common/appEntries";
import * as pulumi from "@pulumi/pulumi";
import { backupKeyProblems } from "../components/backup/keyRotation";
import { ConfigError, formatProblem } from "../config/problems/configError";
import { warn } from "../config/problems/wording";
import { closedAccessWarnings } from "../migrations/state/openAccess";
import { featureListOf } from "../config/model/apps/inCode";
import type { ClusterPlatform } from "../components/run/platform";
import { platformWith } from "./settings/validate";
import { appsIn } from "../config/model/apps/resolved";
import { appAllowances } from "../config/model/apps/allowances";
import { unstatedAccess } from "../config/deployed/apps/unstatedAccess";
import { guardAppData } from "../components/apps/guard";
import { dumpErrors, dumpErrorsAtStart, guardNodeUpdate } from "../components/gate/dumpGuard";

async function rejectDataLoss(settings: Settings, resources: JsonObject): Promise<void> {
  // `guardApps` prints the details, but may hold back only the applications.
  const paths = volumeProblems(appsInState(resources), completeAppsOf(settings), settings).map(
    ({ path }) => `hybrid:${path}`,
  );
  if (paths.length > 0) {
    throw new pulumi.RunError(`${paths.join(", ")}: refused, so this run changes no resource`);
  }
  for (const problem of backupKeyProblems(settings, resources)) {
    if (!problem.isWarning) throw new ConfigError([problem], pulumi.getStack());
    await warn(formatProblem(problem, pulumi.getStack()));
  }
}

const changeWarnings = (settings: Settings, resources: JsonObject): readonly string[] => [
  ...closedAccessWarnings(settings, resources),
  ...(settings.features ?? []).flatMap(
    ({ key, own }) => featureListOf(settings)[key]?.consequences?.(own, settings, resources) ?? [],
  ),
];

/** What a HybridCluster gets from the platform, if its settings or its state have applications or features. */
export const clusterPlatform: ClusterPlatform = {
  validation: (validated) => platformWith(validated && featureListOf(validated)),
  allowances: (settings) => appsIn(settings).flatMap(appAllowances),
  unstatedAccess: (settings) => unstatedAccess(completeAppsOf(settings)),
  changeWarnings,
  rejectDataLoss,
  guardAppData,
  guardNodeUpdate,
  dumpErrorsAtStart,
  dumpErrors,
};
