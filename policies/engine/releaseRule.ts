import type {
  ResourceValidationArgs,
  ResourceValidationPolicy,
  StackValidationPolicy,
} from "@pulumi/policy";
import { fluxReleases } from "../read/contents/declaredInputs";
import { programInputs } from "./program";
import {
  type Report,
  resourceRule,
  type RuleTexts,
  type Settings,
  stackRule,
  type Thresholds,
} from "./rule";
import { checkEach } from "./unknown";

/**
 * A rule about single resources that judges Helm releases. It reads a HelmRelease of Flux at the end of the preview,
 * because its source and its values can register after it.
 */
export function releaseRule<T extends Thresholds>(
  texts: RuleTexts<T>,
  check: (resource: ResourceValidationArgs, settings: Settings<T>, report: Report) => void,
): ResourceValidationPolicy & StackValidationPolicy {
  return {
    ...resourceRule(texts, check),
    validateStack: async (stack, reportViolation) => {
      const releases = await fluxReleases(programInputs.resources, stack.resources);
      if (releases.length === 0) return;
      const onReleases = stackRule(texts, (_resources, settings, report) => {
        checkEach(releases, (release) => {
          check(release, settings, (finding) => {
            report({ ...finding, urn: release.urn });
          });
        });
      });
      await onReleases.validateStack(stack, reportViolation);
    },
  };
}
