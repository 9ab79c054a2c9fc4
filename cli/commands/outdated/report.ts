import { imageVersion } from "../../../platform/apps/images/version";
import { tagOf } from "../../../base/versions";
import { titledTable } from "../../base/terminal/table";
import type { PinResult } from "../../deploy/versions/lookUp";

const nameOf = ({ app, container }: PinResult): string =>
  container === undefined ? app : `${app} (${container})`;

const keyOf = ({ path }: PinResult): string => `hybrid:${path}`;

/** The version that the next update writes, in the form that its key takes. Empty without an update. */
function nextVersion({ path, next }: PinResult): readonly string[] {
  if (!next) return [];
  return [path.endsWith(".version") ? imageVersion(next) : tagOf(next)];
}

/** Such as `1.2 → 1.3, then 2.0, …, 5.0`. */
function upgradePath(current: string, versions: readonly string[]): string {
  const [first, ...later] = new Set(versions);
  const listed = later.length > 2 ? [later[0], "…", later.at(-1)] : later;
  return `${current} → ${first}${later.length === 0 ? "" : `, then ${listed.join(", ")}`}`;
}

/* Each of these functions returns the row of a result in one table, or no row. */
type Rows = readonly (readonly string[])[];

function newerVersionRow(result: PinResult): Rows {
  const { version, newer } = result;
  if (newer === undefined) return [];
  return [[nameOf(result), upgradePath(version, [...nextVersion(result), newer]), keyOf(result)]];
}

function majorVersionRow(result: PinResult): Rows {
  const { version, newer, digest, majors = [] } = result;
  if (majors.length === 0) return [];
  // An update takes a newer version or a new digest first, and their tables show that step.
  const isNextUpdate = newer === undefined && digest === undefined;
  const versions = isNextUpdate ? [...nextVersion(result), ...majors] : majors;
  return [[nameOf(result), upgradePath(version, versions), keyOf(result)]];
}

const digestRow = (result: PinResult): Rows =>
  result.digest === undefined ? [] : [[nameOf(result), tagOf(result.image), keyOf(result)]];

const reasonRow = (result: PinResult): Rows =>
  result.reason === undefined ? [] : [[nameOf(result), result.reason]];

/** The results by what the owner can do about them. */
export function outdatedReport(results: readonly PinResult[]): string {
  if (results.length === 0) return "hybrid:apps has no application with an image.";
  const inState = (wanted: PinResult["state"]): readonly PinResult[] =>
    results.filter(({ state }) => state === wanted);
  const current = inState("current");
  const outdated = inState("outdated");
  const updatable = outdated.filter(({ next }) => next !== undefined);
  const hasNewer = updatable.some(({ newer }) => newer !== undefined);
  const command = hasNewer ? "hybrid app update" : "hybrid app update <app>";
  return [
    ...titledTable("Newer versions", outdated.flatMap(newerVersionRow)),
    ...titledTable(
      "New major versions: read their release notes first",
      outdated.flatMap(majorVersionRow),
    ),
    ...titledTable(
      "New digests, which can be major versions: read their release notes first",
      outdated.flatMap(digestRow),
    ),
    ...titledTable("Limits of the update", outdated.flatMap(reasonRow)),
    ...titledTable("Not compared", inState("unordered").flatMap(reasonRow)),
    ...titledTable("Not checked", inState("unknown").flatMap(reasonRow)),
    ...(current.length === 0 ? [] : [`Up to date: ${current.map(nameOf).join(", ")}`]),
    ...(updatable.length === 0 ? [] : [`To update: ${command} (docs/operate/updates.md)`]),
  ].join("\n\n");
}
