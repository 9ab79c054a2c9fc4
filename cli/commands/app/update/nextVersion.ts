import { isStopped } from "../../../../platform/apps/model/stopped";
import { entryOf } from "../../../../platform/apps/model/readyMadeSettings";
import type { FoundVersions } from "../../../deploy/versions/findVersions";
import { shownVersion } from "../../../deploy/versions/pins";

export interface NextVersion {
  /** Absent if it stays. */
  readonly image?: string;
  /** Why it does not get the newest version. */
  readonly reason?: string;
}

/**
 * The version that one run gives an image.
 *
 * @param deployed the image in the state
 */
export function nextVersion(
  { app, pin, result }: FoundVersions,
  isNamed: boolean,
  deployed = pin.image,
): NextVersion {
  const { state, newer, majors = [], digest, next, reason } = result;
  if (state === "unknown") return { reason: `not checked: ${reason ?? ""}` };
  if (state === "unordered") return { reason: reason ?? "" };
  if (deployed !== pin.image) {
    const [written, running] = [pin.image, deployed].map(shownVersion);
    return {
      reason: `the stack file has ${written}, and ${running} is deployed. Fix: run hybrid up, or write ${running} again`,
    };
  }
  if (state === "current") return {};
  if (pin.container === undefined && entryOf(app.entry)?.pinnedTogether)
    return { reason: "its other images have no versions, so it moves with the releases of hybrid" };
  if (isStopped(app.app) && !isNamed) return { reason: "it is stopped. To update it, name it" };

  const step = next !== undefined && (isNamed || newer !== undefined) ? { image: next } : {};
  if (reason !== undefined) return { ...step, reason };
  const last = majors.slice(isNamed && newer === undefined ? 1 : 0).at(-1);
  if (digest === undefined ? last === undefined : isNamed) return step;
  const subject = digest === undefined ? `${last ?? ""} is` : "the new digest of its tag can be";
  return {
    ...step,
    reason: `${subject} a new major version. After its release notes: hybrid app update ${pin.app}`,
  };
}
