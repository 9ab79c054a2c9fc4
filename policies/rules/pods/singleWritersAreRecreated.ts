import { mountedClaims } from "../../read/programClaims";
import { eachProgramWorkload } from "../../read/programWorkloads";
import { programRule } from "../../engine/rule";
import { formatJson, toStrings, valueAt } from "../../../base/values";

/** Whether a volume can be mounted on one node only. */
function isSingle(spec: unknown): boolean {
  const modes = toStrings(valueAt(spec, "accessModes"));
  return !modes.includes("ReadWriteMany") && !modes.includes("ReadOnlyMany");
}

/** A rolling update starts the new pod first. It waits for the volume, which the old pod still uses. */
export const singleWritersAreRecreated = programRule(
  {
    name: "single-writers-are-recreated",
    description:
      "A Deployment that mounts a single-writer volume has one replica and the strategy Recreate.",
    severity: "high",
    noAdmissionPolicy: "It needs the claims that a workload names, and their classes.",
    remediationSteps: "set `strategy.type: Recreate` and one replica, or use a StatefulSet.",
    thresholds: {},
  },
  (program, _settings, report) => {
    eachProgramWorkload(program, (workload, _nodes, { urn }) => {
      const { subject, kind, spec, replicas, keyOf } = workload;
      if (kind !== "Deployment") return;
      // Each pod has its own ephemeral volume.
      const shared = workload.claims().filter(({ isEphemeral }) => !isEphemeral);
      const mounted = [...mountedClaims(workload, program.inputs), ...shared];
      const claim = mounted.find((candidate) => isSingle(candidate.spec));
      if (claim === undefined) return;
      const strategy = valueAt(spec, "strategy", "type");
      if (strategy !== "Recreate") {
        const key = keyOf("strategy.type");
        const actual = `mounts '${claim.name}', and ${key} is ${formatJson(strategy)}`;
        report({ subject, actual, expected: "Recreate", fix: `set ${key}: Recreate.`, urn });
      }
      const count = replicas();
      if (count <= 1) return;
      const actual = `mounts '${claim.name}' in ${count} replicas`;
      report({ subject, actual, expected: "1 at most", urn });
    });
  },
);
