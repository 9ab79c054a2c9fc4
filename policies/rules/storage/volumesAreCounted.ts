import { currentStack } from "../../engine/currentStack";
import { stableSubject } from "../../engine/generatedNames";
import { contentRule } from "../../engine/contentRule";
import { toleratedFindings } from "../../engine/rule";
import { insideOf } from "../../read/contents/inside";
import { programVolumes, statedFor } from "../../read/volumes/programVolumes";

/** A volume that no rule counts costs money all the same. */
export const volumesAreCounted = contentRule(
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
    for (const finding of last.values()) report({ ...finding, isNew: true });
    const { statedVolumes } = currentStack();
    const open = statedVolumes.length === 0 ? [] : programVolumes(inputs, []).doubts;
    // The entry of a rendered chart has its effect when the download fails.
    const readers = [...open, ...inputs.flatMap((resource) => insideOf(resource) ?? [])];
    for (const entry of statedVolumes) {
      const subject = entry.resource;
      if (readers.some((reader) => statedFor(reader.subject, [entry]).length > 0)) continue;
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
      const entry = `{resource: ${JSON.stringify(stableSubject(subject))}, count: <number or 0>, sizeGiB: <of each>}`;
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
