import { currentStack } from "../../engine/currentStack";
import { stableSubject } from "../../engine/generatedNames";
import { contentRule } from "../../engine/contentRule";
import type { Program, Report } from "../../engine/rule";
import { insideOf } from "../../read/contents/inside";
import { programVolumes, type ProgramVolumes, statedFor } from "../../read/volumes/programVolumes";
import type { StatedVolumes } from "../../../config/sections/policy";

function reportUnusedEntries(
  { inputs }: Program,
  entries: readonly StatedVolumes[],
  report: Report,
): void {
  if (entries.length === 0) return;
  const inDoubt = programVolumes(inputs, []).doubts;
  // The entry of a rendered chart has its effect when the download fails.
  const rendered = inputs.flatMap((resource) => insideOf(resource) ?? []);
  const used = [...inDoubt, ...rendered].flatMap(({ subject }) => statedFor(subject, entries));
  for (const entry of entries) {
    if (used.includes(entry)) continue;
    report({
      subject: entry.resource,
      actual: "has an entry in hybrid:policy.volumes without an effect",
      expected: "a resource that is not counted",
      fix: "correct or remove the entry.",
    });
  }
}

function reportDoubts({ doubts }: ProgramVolumes, report: Report): void {
  for (const subject of new Set(doubts.map((doubt) => doubt.subject))) {
    const own = doubts.filter((doubt) => doubt.subject === subject);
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
}

/** A volume that no rule counts costs money all the same. */
export const volumesAreCounted = contentRule(
  {
    name: "volumes-are-counted",
    description: "Lists the resources whose volumes the rules cannot count.",
    severity: "medium",
    enforcementLevel: "advisory",
    remediationSteps: "state its volumes in `hybrid:policy.volumes`.",
    thresholds: {},
  },
  (program, _settings, report) => {
    const { statedVolumes } = currentStack();
    reportUnusedEntries(program, statedVolumes, report);
    const volumes = programVolumes(program.inputs, statedVolumes);
    reportDoubts(volumes, report);
    volumes.requireAll();
  },
);
