import { resolvedAppsOf } from "../../../config/apps/resolved";
import type { Settings } from "../../../config/schema";
import type { VersionChange } from "../preview/versionChanges";

/** A change with the image that the container has before it. */
export interface Update extends VersionChange {
  readonly oldImage: string;
}

function editOf(settings: Settings, { app, container, from, oldImage }: Update): string {
  if (container !== undefined) return `the image ${oldImage} for its container ${container}`;
  const entry = resolvedAppsOf(settings).find((one) => one.app.name === app)?.entry;
  const hasVersion =
    entry?.version !== undefined || (entry?.use !== undefined && entry.image === undefined);
  if (hasVersion && from !== oldImage) return `'version: "${from}"'`;
  return `'image: ${oldImage}'${entry?.version === undefined ? "" : " without 'version'"}`;
}

const opening = (app: string): string => `To take ${app} back`;

/** For a run that has failed: the way back of the applications that `ways` lacks, because they have no backup. */
export function formerVersions(
  { settings, stack }: { readonly settings: Settings; readonly stack: string },
  updates: readonly Update[],
  ways: readonly string[] = [],
): readonly string[] {
  const lines = updates
    .filter(
      ({ app, isDowngrade }) =>
        !isDowngrade && !ways.some((one) => one.startsWith(`${opening(app)} `)),
    )
    .map((update) => `  ${update.app}: set ${editOf(settings, update)}`);
  const title = `To go back to a former version, edit the application in hybrid:apps, and run: hybrid up --stack ${stack}`;
  return lines.length === 0 ? [] : [[title, ...lines].join("\n")];
}

/**
 * The old version must not start on migrated data: it could damage that, or fail the deployment.
 *
 * @param updates of one application
 * @param restore the command that restores its backup
 */
export function goBackText(
  settings: Settings,
  stack: string,
  updates: readonly Update[],
  restore: string,
): string {
  const app = updates[0]?.app ?? "";
  const edits = updates.map((update) => editOf(settings, update)).join(", ");
  const up = `hybrid up --stack ${stack}`;
  return [
    `${opening(app)} to its version and its data from before this deployment:`,
    `  1. In hybrid:apps, set ${edits} and 'stopped: true'. Then: ${up}`,
    `  2. ${restore}`,
    `  3. Remove 'stopped: true'. Then: ${up}`,
  ].join("\n");
}

const neverStarted =
  "If no container of the new version has started, as with a wrong tag, the data is unchanged. Then only set the former version: the restore would discard the latest writes.";

/** The paragraphs at the end of a run. */
export const waysBackText = (ways: readonly string[], isDeployed: boolean): readonly string[] =>
  isDeployed || ways.length === 0 ? ways : [neverStarted, ...ways];
