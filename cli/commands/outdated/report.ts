import { titledTable } from "../../base/terminal/table";
import type { PinResult } from "../../deploy/versions/lookUp";

const nameOf = ({ app, container }: PinResult): string =>
  container === undefined ? app : `${app} (${container})`;

const keyOf = ({ path }: PinResult): string => `hybrid:${path}`;

/** The next major version, and the later ones. */
function majorsText({ version, majors: [next, ...later] = [] }: PinResult): string {
  const listed = later.length > 2 ? [later[0], "…", later.at(-1)] : later;
  return `${version} → ${next}${later.length === 0 ? "" : `, then ${listed.join(", ")}`}`;
}

/** The results by what the owner can do about them. */
export function outdatedReport(results: readonly PinResult[]): string {
  if (results.length === 0) return "hybrid:apps has no application with an image.";
  const inState = (wanted: PinResult["state"]): readonly PinResult[] =>
    results.filter(({ state }) => state === wanted);
  const [current, outdated] = [inState("current"), inState("outdated")];
  const hasDigest = outdated.some(({ image }) => image.includes("@"));
  return [
    ...titledTable(
      "Newer versions",
      outdated
        .filter(({ newer }) => newer !== undefined)
        .map((one) => [nameOf(one), `${one.version} → ${one.newer}`, keyOf(one)]),
    ),
    ...titledTable(
      "New major versions: read their release notes first",
      outdated
        .filter(({ majors = [] }) => majors.length > 0)
        .map((one) => [nameOf(one), majorsText(one), keyOf(one)]),
    ),
    ...titledTable(
      "Not compared, because the tag is no version",
      inState("unordered").map((one) => [nameOf(one), one.version]),
    ),
    ...titledTable(
      "Not checked",
      inState("unknown").map((one) => [nameOf(one), one.reason ?? ""]),
    ),
    ...(current.length === 0 ? [] : [`Up to date: ${current.map(nameOf).join(", ")}`]),
    ...(outdated.length === 0
      ? []
      : [
          `To update${hasDigest ? " those without a digest" : ""}: hybrid app update (docs/updates.md)`,
        ]),
  ].join("\n\n");
}
