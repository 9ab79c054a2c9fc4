// @lazyImports
import { resolvedAppsOf } from "../../../platform/apps/model/resolved";
import type { Settings } from "../../../config/sections/settings";
import type { VersionChange } from "../preview/versionChanges";

/** A change with the image that the container has before it. */
export interface Update extends VersionChange {
  readonly oldImage: string;
}

function editOf(settings: Settings, { app, container, from, oldImage }: Update): string {
  if (container !== undefined) return `the image ${oldImage} for its container ${container}`;
  const entry = resolvedAppsOf(settings).find((resolved) => resolved.app.name === app)?.entry;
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
        !isDowngrade && !ways.some((way) => way.startsWith(`${opening(app)} `)),
    )
    .map((update) => `  ${update.app}: set ${editOf(settings, update)}`);
  const title = `To go back to a former version, edit the application in hybrid:apps, and run: hybrid up --stack ${stack}`;
  return lines.length === 0 ? [] : [[title, ...lines].join("\n")];
}

/** An updated application, or a database server that it calls. */
export interface DataPart {
  readonly name: string;
  readonly updates: readonly Update[];
  /** The command that restores its backup from before the deployment. */
  readonly restore: string | undefined;
  /** It has data that no such backup has. */
  readonly isLacking: boolean;
  /** For a database server, all applications that call it. */
  readonly callers: readonly string[];
}

/** The old version must not start on migrated data: it could damage that, or fail the deployment. */
export function goBackText(
  settings: Settings,
  stack: string,
  app: DataPart,
  servers: readonly DataPart[],
): string {
  const up = `hybrid up --stack ${stack}`;
  const stop = ({ updates }: DataPart): string =>
    `set ${updates.map((update) => editOf(settings, update)).join(", ")} and 'stopped: true'`;
  // The backup of a server has the files of its former version.
  const alsoStop = (part: DataPart): string =>
    part.updates.length > 0 ? `; for ${part.name}, ${stop(part)}` : "";
  const saved = servers.filter(({ restore, isLacking }) => restore !== undefined && !isLacking);
  const own = saved.filter(({ callers }) => callers.length === 1);
  const shared = saved.filter((part) => !own.includes(part));
  const lacking = [app, ...servers].filter(({ isLacking }) => isLacking);
  const steps = [
    `In hybrid:apps, ${stop(app)}${own.map(alsoStop).join("")}. Then: ${up}`,
    ...[...own, app].flatMap(({ restore }) => restore ?? []),
    `Remove ${own.some(alsoStop) ? "each " : ""}'stopped: true'. Then: ${up}`,
  ];
  const goal = lacking.length + shared.length > 0 ? ", but not all its data," : " and its data";
  return [
    `${opening(app.name)} to its version${goal} from before this deployment:`,
    ...steps.map((step, index) => `  ${index + 1}. ${step}`),
    ...lacking.map(
      ({ name }) =>
        `  ${name} has data without a backup from before this deployment. The former version may refuse or damage that data.`,
    ),
    ...shared.map(
      (part) =>
        `  These steps do not restore ${part.name}, which ${part.callers.join(", ")} share. To restore it for all of them, stop all of them in step 1${alsoStop(part)}. Before the last step: ${part.restore}`,
    ),
    ...(app.callers.length > 0 && !app.isLacking
      ? [`  This also restores the data of ${app.callers.join(", ")}: stop them in step 1.`]
      : []),
  ].join("\n");
}

const neverStarted =
  "If no container of the new version has started, as with a wrong tag, the data is unchanged. Then only set the former version: the restore would discard the latest writes.";

/** The paragraphs at the end of a run. */
export const waysBackText = (ways: readonly string[], isDeployed: boolean): readonly string[] =>
  isDeployed || ways.length === 0 ? ways : [neverStarted, ...ways];
