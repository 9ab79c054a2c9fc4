// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import type { JsonObject } from "../../base/json";
import { HybridCluster } from "../../components/hybridCluster";
import type { ClusterPlatform } from "../../components/shared/run/platform";
import { ConfigError, formatProblem } from "../../config/problems/configError";
import { warn } from "../../config/problems/wording";
import type { Settings } from "../../config/sections/settings";
import { completeAppsOf } from "../apps/checks/appEntries";
import { appsInState } from "../apps/components/deployedApps";
import { dumpErrors, dumpErrorsAtStart, guardNodeUpdate } from "../apps/components/dumpGuard";
import { guardAppData } from "../apps/components/guard";
import { volumeProblems } from "../apps/deployed/changes";
import { unstatedAccess } from "../apps/deployed/unstatedAccess";
import { allowancesOf } from "../apps/model/allowances";
import { featureListOf, loadedFeatures } from "../apps/model/inCode";
import { appsIn } from "../apps/model/resolved";
import { backupKeyProblems } from "../backups/components/keyRotation";
import { prerequisitesOf } from "../plans/components/createFeatures";
import type { Features } from "../plans/feature";
import { platformWith } from "../settings/validate";
import { closedAppAccessWarnings } from "../../migrations/platform/openAccess";
import { firstFeaturesOf } from "./services";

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
  ...closedAppAccessWarnings(settings, resources),
  ...(settings.features ?? []).flatMap(
    ({ key, own }) => featureListOf(settings)[key]?.consequences?.(own, settings, resources) ?? [],
  ),
];

/**
 * What a HybridCluster gets from the platform, if its settings or its state have applications or features.
 *
 * @param features those that settings in code can have
 */
export const clusterPlatform = (features: Features): ClusterPlatform => ({
  validation: (validated) =>
    platformWith(validated ? featureListOf(validated) : (loadedFeatures().list ??= features)),
  prerequisites: (cluster) =>
    cluster instanceof HybridCluster ? prerequisitesOf(firstFeaturesOf(cluster)) : [],
  placedApps: appsIn,
  allowances: allowancesOf,
  unstatedAccess: (settings) => unstatedAccess(completeAppsOf(settings)),
  changeWarnings,
  rejectDataLoss,
  guardAppData,
  guardNodeUpdate,
  dumpErrorsAtStart,
  dumpErrors,
});
