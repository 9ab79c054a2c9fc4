import { currentStack } from "../../engine/currentStack";
import { programRule, toleratedFindings } from "../../engine/rule";
import { programVolumes } from "../../read/volumes/programVolumes";

/** A volume that no rule counts costs money all the same. */
export const volumesAreCounted = programRule(
  {
    name: "volumes-are-counted",
    description:
      "Lists the resources whose volumes the rules cannot count, and earlier volumes above a limit.",
    severity: "medium",
    enforcementLevel: "advisory",
    remediationSteps: "state its volumes in `hybrid:policy.volumes`.",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    // A rule about single resources reports each step. The last one has the sum.
    const last = new Map(toleratedFindings.take().map((one) => [one.limit, one]));
    for (const finding of last.values()) report(finding);
    const { statedVolumes } = currentStack();
    const open = statedVolumes.length === 0 ? [] : programVolumes(inputs, []).doubts;
    for (const { resource: subject } of statedVolumes) {
      if (open.some((one) => one.subject === subject)) continue;
      const actual = "has an entry in hybrid:policy.volumes without an effect";
      report({
        subject,
        actual,
        expected: "a resource that is not counted",
        fix: "correct or remove the entry.",
      });
    }
    const { doubts, requireAll } = programVolumes(inputs, statedVolumes);
    for (const subject of new Set(doubts.map((one) => one.subject))) {
      const own = doubts.filter((one) => one.subject === subject);
      const reasons = [...new Set(own.map(({ reason }) => reason))].join(", and ");
      const entry = `{resource: ${JSON.stringify(subject)}, count: <number or 0>, sizeGiB: <of each>}`;
      report({
        subject,
        actual: `can have volumes that are not counted, because ${reasons}`,
        expected: "known volumes",
        fix: `add ${entry} to hybrid:policy.volumes.`,
        urn: own[0]?.resource.urn,
      });
    }
    requireAll();
  },
);
