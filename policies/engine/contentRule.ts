import type {
  ResourceValidationArgs,
  ResourceValidationPolicy,
  StackValidationPolicy,
} from "@pulumi/policy";
import { insideOf } from "../read/contents/inside";
import { type Contents, programContents } from "../read/contents/programContents";
import { isOpaqueRelease } from "../read/contents/sources";
import { patchesOn } from "../read/patches/changes";
import { programInputs } from "./program";
import {
  type Finding,
  type Program,
  type Report,
  resourceRule,
  type RuleTexts,
  type Settings,
  stackRule,
  type Thresholds,
  withAssumed,
  withPatchesNamed,
} from "./rule";
import { checkEach } from "./unknown";

/** The owner cannot edit a rendered object, so its fix names the chart or the directory, unless a patch changes it. */
function withSourceInFix(finding: Finding, { inputs }: Contents, generalFix: string): Finding {
  const resource = inputs.find(({ urn }) => urn === finding.urn);
  if (resource === undefined) return finding;
  const inside = insideOf(resource);
  const isOfRenderedObject = inside?.isRendered === true && inside.subject !== finding.subject;
  if (!isOfRenderedObject || finding.allowedIn !== undefined) return finding;
  if (patchesOn(resource, finding.subject).length > 0) return finding;
  const fix = finding.fix ?? generalFix;
  return { ...finding, fix: `in the values or files of ${inside.subject}, ${fix}` };
}

/**
 * A rule on placement, volumes or cost. It reads the `programContents` at the end of the preview.
 * In a running cluster, its fix can need a move of data or a restart. So each finding offers a way to keep the value.
 */
export function contentRule<T extends Thresholds>(
  texts: RuleTexts<T>,
  check: (program: Program, settings: Settings<T>, report: Report) => void,
): StackValidationPolicy {
  const ruleOn = (contents: Contents): StackValidationPolicy =>
    stackRule(texts, (resources, settings, report) => {
      check({ inputs: contents.inputs, resources }, settings, (found) => {
        const assumed = withAssumed(found, contents.assumptions.get(found.urn ?? ""));
        const finding = withPatchesNamed(assumed, contents.inputs);
        report({
          offersExemption: true,
          ...withSourceInFix(finding, contents, texts.remediationSteps),
        });
      });
    });
  return {
    ...stackRule(texts, () => undefined),
    validateStack: async (stack, reportViolation) => {
      const contents = await programContents(programInputs.resources, stack.resources);
      await ruleOn(contents).validateStack(stack, reportViolation);
    },
  };
}

/** The components of `yaml` without `v2` register with their files. */
const isReadAtTheEnd = (resource: ResourceValidationArgs): boolean =>
  isOpaqueRelease(resource) ||
  (insideOf(resource) !== undefined && !resource.type.includes(":yaml:"));

/** A rule about single resources that also reads the objects inside of charts, directories and YAML. */
export function objectRule<T extends Thresholds>(
  texts: RuleTexts<T>,
  check: (resource: ResourceValidationArgs, settings: Settings<T>, report: Report) => void,
): ResourceValidationPolicy & StackValidationPolicy {
  const beforeCreation = resourceRule(texts, (resource, settings, report) => {
    if (isOpaqueRelease(resource)) return;
    check(resource, settings, (finding) => {
      report({ ...finding, offersExemption: true });
    });
  });
  const atTheEnd = contentRule(texts, ({ inputs }, settings, report) => {
    checkEach(inputs.filter(isReadAtTheEnd), (resource) => {
      check(resource, settings, (finding) => {
        report({ urn: resource.urn, ...finding });
      });
    });
  });
  return { ...beforeCreation, ...atTheEnd };
}
