import { classOf, eachProgramClaim } from "../../read/programClaims";
import { withClassPlaces } from "../../read/volumes/classes";
import { programRule } from "../../engine/rule";

/** The database already has three copies of its data. */
export const replicatedDataIsLocal = programRule(
  {
    name: "replicated-data-is-local",
    description: "Replicated databases have local volumes.",
    severity: "high",
    remediationSteps: "set the storage class local-path.",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    withClassPlaces(inputs, (places) => {
      eachProgramClaim(inputs, ({ subject, spec, workload, urn }) => {
        if (workload?.placement !== "members") return;
        const name = classOf(spec);
        if (name !== undefined && places.get(name) === "node") return;
        const actual = `is of ${name === undefined ? "the default class" : `class ${name}`}`;
        report({ subject, actual, expected: "a class of the node's own disk", urn });
      });
    });
  },
);
