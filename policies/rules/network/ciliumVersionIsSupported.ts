import { releaseOf } from "../../read/releases";
import { releaseRule } from "../../engine/releaseRule";
import { formatJson } from "../../../base/values";
import { isOlder, minorDistance, parseVersion } from "../../../base/versions";

/** Whether a release has the minor version of the oldest one, and is not older. */
const isInLine = (version: string, oldest: string): boolean =>
  parseVersion(version).version === version &&
  minorDistance(oldest, version) === 0 &&
  !isOlder(version, oldest);

/** Another minor version needs other definitions of the Gateway API. */
export const ciliumVersionIsSupported = releaseRule(
  {
    name: "cilium-version-is-supported",
    description: "The minor version of Cilium matches the installed CRDs of the Gateway API.",
    severity: "high",
    noAdmissionPolicy: "The API server gets Helm values only compressed in a Secret.",
    remediationSteps: "use a patch release of the same minor version.",
    thresholds: {
      oldestVersion: {
        type: "string",
        default: "1.20.2",
        description: "Oldest version of Cilium; later patches of its line are as good.",
      },
    },
  },
  (resource, { oldestVersion }, report) => {
    const release = releaseOf(resource);
    if (release?.chartName !== "cilium") return;
    const { subject, version } = release;
    if (typeof version === "string" && isInLine(version, oldestVersion)) return;
    const expected = `${oldestVersion} or a later patch of it`;
    const allowedBy = typeof version === "string" ? { oldestVersion: version } : undefined;
    report({ subject, actual: `version is ${formatJson(version)}`, expected, allowedBy });
  },
);
