import type { ResourceValidationArgs } from "@pulumi/policy";
import { formatJson } from "../../base/values";
import { releaseOf } from "../read/releases";
import type { Report } from "./rule";
import { checkEach } from "./unknown";

/** A value that a release must have. */
interface WantedValue {
  readonly path: string;
  readonly expected: string;
  readonly isRight: (value: unknown) => boolean;
}

/** Reports each wrong value, if the resource is a release of that chart. */
export function checkChartValues(
  resource: ResourceValidationArgs,
  chartName: string,
  report: Report,
  wanted: readonly WantedValue[],
): void {
  const release = releaseOf(resource);
  if (release?.chartName !== chartName) return;
  checkEach(wanted, ({ path, expected, isRight }) => {
    const value = release.value(path);
    if (isRight(value)) return;
    report({ subject: release.subject, actual: `${path} is ${formatJson(value)}`, expected });
  });
}
