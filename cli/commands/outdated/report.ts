import { imageVersion } from "../../../config/model/images/version";
import { tagOf } from "../../../config/base/versions";
import { titledTable } from "../../base/terminal/table";
import type { PinResult } from "../../deploy/versions/lookUp";

const nameOf = ({ app, container }: PinResult): string =>
  container === undefined ? app : `${app} (${container})`;

const keyOf = ({ path }: PinResult): string => `hybrid:${path}`;

/** The step of the next update, and the later versions. */
function wayText(
  { path, version, next }: PinResult,
  versions: readonly string[],
  isNext: boolean,
): string {
  const written = path.endsWith(".version") ? imageVersion : tagOf;
  const [first, ...later] = new Set([...(isNext && next ? [written(next)] : []), ...versions]);
  const listed = later.length > 2 ? [later[0], "…", later.at(-1)] : later;
  return `${version} → ${first}${later.length === 0 ? "" : `, then ${listed.join(", ")}`}`;
}

const hasMoved = ({ digest }: PinResult): boolean => digest !== undefined;

/** The results by what the owner can do about them. */
export function outdatedReport(results: readonly PinResult[]): string {
  if (results.length === 0) return "hybrid:apps has no application with an image.";
  const inState = (wanted: PinResult["state"]): readonly PinResult[] =>
    results.filter(({ state }) => state === wanted);
  const [current, outdated] = [inState("current"), inState("outdated")];
  const steps = outdated.filter(({ next }) => next !== undefined);
  const hasNewer = steps.some(({ newer }) => newer !== undefined);
  const command = hasNewer ? "hybrid app update" : "hybrid app update <app>";
  const withReason = (some: readonly PinResult[]) =>
    some.flatMap((result) =>
      result.reason === undefined ? [] : [[nameOf(result), result.reason]],
    );
  return [
    ...titledTable(
      "Newer versions",
      outdated
        .filter(({ newer }) => newer !== undefined)
        .map((result) => [
          nameOf(result),
          wayText(result, [result.newer ?? ""], true),
          keyOf(result),
        ]),
    ),
    ...titledTable(
      "New major versions: read their release notes first",
      outdated
        .filter((result) => result.majors?.length)
        .map((result) => [
          nameOf(result),
          wayText(result, result.majors ?? [], result.newer === undefined && !hasMoved(result)),
          keyOf(result),
        ]),
    ),
    ...titledTable(
      "New digests, which can be major versions: read their release notes first",
      outdated
        .filter(hasMoved)
        .map((result) => [nameOf(result), tagOf(result.image), keyOf(result)]),
    ),
    ...titledTable("Limits of the update", withReason(outdated)),
    ...titledTable("Not compared", withReason(inState("unordered"))),
    ...titledTable("Not checked", withReason(inState("unknown"))),
    ...(current.length === 0 ? [] : [`Up to date: ${current.map(nameOf).join(", ")}`]),
    ...(steps.length === 0 ? [] : [`To update: ${command} (docs/operate/updates.md)`]),
  ].join("\n\n");
}
