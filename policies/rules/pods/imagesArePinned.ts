import { isExactTag, isPinned } from "../../read/images";
import { releaseOf } from "../../read/releases";
import { releaseRule } from "../../engine/releaseRule";
import type { Report } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson, valueAt } from "../../../base/values";
import { eachContainer, eachWorkload, type Workload } from "../../read/workloads";

function checkWorkload({ subject, chart, kind, podSpec }: Workload, report: Report): void {
  // Charts and operators have images of their own versions.
  const isOthersChoice = chart !== undefined || kind === "MariaDB";
  eachContainer(podSpec, ({ name, container }) => {
    const image = valueAt(container, "image");
    if (image === undefined && (isOthersChoice || !("image" in Object(container)))) return;
    if (typeof image === "string" && isPinned(image)) return;
    report({
      subject: `${subject} container '${name}'`,
      actual: `runs ${formatJson(image)}`,
      expected: "a tag of one build, or a digest",
    });
  });
}

/** With a tag that moves, two nodes may run different builds, and a rollback does not restore the old one. */
export const imagesArePinned = releaseRule(
  {
    name: "images-are-pinned",
    description: "Images have a tag that never moves, or a digest.",
    severity: "high",
    enforcementLevel: "advisory",
    remediationSteps:
      "use a full version, a date, a build number or a commit as the tag. If the image has no such tag, append `@sha256:<digest>`.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    const release = releaseOf(resource);
    collectUnknowns([
      () => {
        eachWorkload(resource, (workload) => {
          checkWorkload(workload, report);
        });
      },
      ...(release?.chart?.images ?? []).map((path) => () => {
        const image = release?.value(path);
        const tag = valueAt(image, "tag");
        if (tag === undefined || tag === "" || valueAt(image, "digest") !== undefined) return;
        if (typeof tag === "string" && isExactTag(tag)) return;
        report({
          subject: `${release?.subject ?? ""} ${path}`,
          actual: `has tag ${formatJson(tag)}`,
          expected: "a tag of one build, or a digest",
        });
      }),
    ]);
  },
);
