import { classOf, eachProgramClaim } from "../../read/programClaims";
import { asMembers } from "../../read/servers";
import { withClassPlaces } from "../../read/volumes/classes";
import { contentRule } from "../../engine/contentRule";

/** The database already has three copies of its data. */
export const replicatedDataIsLocal = contentRule(
  {
    name: "replicated-data-is-local",
    description: "Replicated databases have local volumes.",
    severity: "high",
    remediationSteps: "set the storage class local-path.",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    withClassPlaces(inputs, (places) => {
      eachProgramClaim(inputs, ({ subject, spec, workload, urn, resource }) => {
        if (workload === undefined || asMembers(workload, resource) === undefined) return;
        const name = classOf(spec);
        if (name !== undefined && places.get(name) === "node") return;
        const actual = `is of ${name === undefined ? "the default class" : `class ${name}`}`;
        const expected = "a class of the node's own disk";
        report({ subject, actual, expected, urn });
      });
    });
  },
);
