import type { ResourceValidationPolicy } from "@pulumi/policy";
import { type Release, releaseOf } from "../read/releases";
import { releaseRule } from "./releaseRule";
import type { RuleTexts, Settings, Threshold } from "./rule";
import { formatJson } from "../../config/base/values";
import { checkEach } from "./unknown";

/** A value that a release must have. */
interface WantedValue {
  readonly path: string;
  readonly expected: string;
  readonly isRight: (value: unknown) => boolean;
}

/** A rule for the values of one chart. */
export function chartRule<T extends Readonly<Record<string, Threshold>>>(
  texts: RuleTexts<T>,
  chartName: string,
  wanted: (settings: Settings<T>, release: Release) => readonly WantedValue[],
): ResourceValidationPolicy {
  return releaseRule(texts, (resource, settings, report) => {
    const release = releaseOf(resource);
    if (release?.chartName !== chartName) return;
    checkEach(wanted(settings, release), ({ path, expected, isRight }) => {
      const value = release.value(path);
      if (isRight(value)) return;
      report({ subject: release.subject, actual: `${path} is ${formatJson(value)}`, expected });
    });
  });
}
