import * as pulumi from "@pulumi/pulumi";
import { exportedResources } from "../../base/pulumi/stackState";
import type { WithState } from "../../config/platform";
import { restoredImages } from "../../config/run/restoreRun";
import { withDeployedDatabases } from "../../migrations/platform/databases";
import { withKeptVersions } from "../apps/deployed/keptVersions";
import type { Features } from "../plans/feature";

/** Gives each deployed application the database and the major version that it has in the state of this run. */
export function withDeployedApps(written: WithState["sections"], features?: Features): WithState {
  // Without the features, no application has a database.
  const { sections, problems } = features
    ? withDeployedDatabases(written, exportedResources)
    : { sections: written, problems: [] };
  if (!Array.isArray(sections["apps"])) return { sections, problems };
  const images = restoredImages(pulumi.getStack());
  const kept = withKeptVersions<unknown>(sections["apps"], exportedResources, images);
  return { sections: { ...sections, apps: kept.apps }, problems: [...problems, ...kept.problems] };
}
