import { classOf, eachProgramClaim } from "../../read/programClaims";
import { withClassPlaces } from "../../read/volumes/classes";
import { contentRule } from "../../engine/contentRule";
import { formatJson, toStrings, valueAt } from "../../../base/values";

const singleWriterModes = ["ReadWriteOnce", "ReadWriteOncePod"];

/** Two nodes that write to one disk destroy its file system. */
export const proxmoxClaimsHaveOneWriter = contentRule(
  {
    name: "proxmox-claims-have-one-writer",
    description: "Block volumes have the access mode ReadWriteOnce.",
    severity: "high",
    remediationSteps: "set `accessModes: [ReadWriteOnce]`.",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    withClassPlaces(inputs, (places) => {
      eachProgramClaim(inputs, ({ subject, spec, urn }) => {
        if (!places.has(classOf(spec) ?? "")) return;
        const value = valueAt(spec, "accessModes");
        const modes = toStrings(value);
        if (modes.length > 0 && modes.every((mode) => singleWriterModes.includes(mode))) return;
        const actual = `accessModes is ${formatJson(value)}`;
        report({ subject, actual, expected: "ReadWriteOnce", urn });
      });
    });
  },
);
