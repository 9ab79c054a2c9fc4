import type {
  ResourceValidationArgs,
  ResourceValidationPolicy,
  StackValidationPolicy,
} from "@pulumi/policy";
import { insideOf } from "../read/contents/inside";
import { type Contents, programContents } from "../read/contents/programContents";
import { isOpaqueRelease } from "../read/contents/sources";
import { programInputs } from "./program";
import {
  type Finding,
  type Program,
  type Report,
  resourceRule,
  type RuleTexts,
  type Settings,
  stackRule,
  type Threshold,
} from "./rule";
import { isAdvisory } from "./ruleLevels";
import { isDeployedUnchanged, reasonToGoOn } from "./tolerance";
import { checkEach, known } from "./unknown";

type Thresholds = Readonly<Record<string, Threshold>>;
type Check<T> = (program: Program, settings: Settings<T>, report: Report) => void;

/** Adds what the pack has assumed about the resource of a finding. */
function withAssumptionsInActual(finding: Finding, { assumptions }: Contents): Finding {
  const assumed = assumptions.get(finding.urn ?? "");
  if (assumed === undefined) return finding;
  return { ...finding, actual: `${finding.actual} (assumed: ${assumed.join("; ")})` };
}

/** The owner cannot edit a rendered object, so its fix names the chart or the directory. */
function withSourceInFix(finding: Finding, { inputs }: Contents, generalFix: string): Finding {
  const resource = inputs.find(({ urn }) => urn === finding.urn);
  const inside = resource && insideOf(resource);
  const isOfRenderedObject = inside?.isRendered === true && inside.subject !== finding.subject;
  if (!isOfRenderedObject) return finding;
  const fix = finding.fix ?? generalFix;
  return { ...finding, fix: `in the values or files of ${inside.subject}, ${fix}` };
}

/** The same resource with the same value. One check has written both, so their wording decides nothing. */
const isSameViolation = (first: Finding, second: Finding): boolean =>
  first.subject === second.subject && first.actual === second.actual;

/**
 * Marks a finding that earlier releases did not have. They read only the resources as these have registered.
 *
 * @param earlier the findings of the same check on those resources
 */
function comparedWith(earlier: readonly Finding[], finding: Finding, contents: Contents): Finding {
  const { urn } = finding;
  const sources = contents.inputs.filter(insideOf);
  const source = sources.find((resource) => resource.urn === urn);

  // The verdict on a chart can depend on its download, and a finding without a resource is a sum.
  const isSumWithSources = urn === undefined && sources.length > 0;
  const canVary = source !== undefined || isSumWithSources;
  const mustNotStop = canVary && reasonToGoOn() !== undefined;
  const wasFound = earlier.some((earlierFinding) => isSameViolation(earlierFinding, finding));
  const isNew = finding.isNew === true || mustNotStop || !wasFound;

  const isRendered = source !== undefined && insideOf(source)?.isRendered === true;
  const byValues = isRendered ? earlier.filter((earlierFinding) => earlierFinding.urn === urn) : [];
  return { ...finding, isNew, formerSubjects: byValues.map(({ subject }) => subject) };
}

/** What a check finds, as far as the values are known. */
function findingsOf<T>(check: Check<T>, program: Program, settings: Settings<T>): Finding[] {
  const findings: Finding[] = [];
  known(() => {
    check(program, settings, (finding) => {
      findings.push(finding);
    });
  });
  return findings;
}

/** Why a finding does not stop this run; undefined if it does. */
function toleranceOf({ isNew, urn, isDeployed }: Finding): string | undefined {
  if (!isNew) return undefined;
  const reason = reasonToGoOn();
  if (reason !== undefined) return reason;
  const isUnchanged = isDeployed?.() === true || (urn !== undefined && isDeployedUnchanged(urn));
  return isUnchanged ? "it is deployed and unchanged" : undefined;
}

/**
 * A rule on placement, volumes or cost. It reads the `programContents` at the end of the preview. What earlier
 * releases did not see stops only the deployment that would create it.
 */
export function contentRule<T extends Thresholds>(
  texts: RuleTexts<T>,
  check: Check<T>,
): StackValidationPolicy {
  const ruleOn = (contents: Contents): StackValidationPolicy =>
    stackRule(texts, (resources, settings, report) => {
      const registered = { inputs: programInputs.resources, resources };
      // The second run of the check is needed only after a finding.
      let earlier: readonly Finding[] | undefined;
      const compared = (finding: Finding): Finding => {
        if (contents.inputs === registered.inputs) return finding;
        earlier ??= findingsOf(check, registered, settings);
        return comparedWith(earlier, finding, contents);
      };
      check({ inputs: contents.inputs, resources }, settings, (found) => {
        const finding = withAssumptionsInActual(compared(found), contents);
        report({
          ...withSourceInFix(finding, contents, texts.remediationSteps),
          tolerance: () => (isAdvisory(texts) ? undefined : toleranceOf(finding)),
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
    if (!isOpaqueRelease(resource)) check(resource, settings, report);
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
