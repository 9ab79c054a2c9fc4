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
import { collectUnknowns, known } from "./unknown";

type Thresholds = Readonly<Record<string, Threshold>>;
type Check<T> = (program: Program, settings: Settings<T>, report: Report) => void;

/** Says where the finding comes from, and what it rests on. */
function explained(finding: Finding, { inputs, assumptions }: Contents, fix: string): Finding {
  const resource = inputs.find(({ urn }) => urn === finding.urn);
  const inside = resource && insideOf(resource);
  const assumed = assumptions.get(finding.urn ?? "");
  const isPart = inside?.isRendered === true && inside.subject !== finding.subject;
  return {
    ...finding,
    ...(assumed && { actual: `${finding.actual} (assumed: ${assumed.join("; ")})` }),
    ...(isPart && { fix: `in the values or files of ${inside.subject}, ${finding.fix ?? fix}` }),
  };
}

/**
 * Compares findings with those on the resources as they have registered, which is all that earlier releases read.
 *
 * @param readEarlier these findings
 */
function comparing(contents: Contents, readEarlier: () => readonly Finding[]) {
  let earlier: readonly Finding[] | undefined;
  return (finding: Finding): Pick<Finding, "isNew" | "formerSubjects"> => {
    if (contents.inputs === programInputs.resources) return {};
    earlier ??= readEarlier();
    const { subject, actual, urn } = finding;
    const sources = contents.inputs.filter(insideOf);
    const source = sources.find((resource) => resource.urn === urn);
    // The verdict on a chart can depend on its download, and a finding without a resource is a sum.
    const canVary = source !== undefined || (urn === undefined && sources.length > 0);
    const isNew =
      finding.isNew === true ||
      (canVary && reasonToGoOn() !== undefined) ||
      !earlier.some((other) => other.subject === subject && other.actual === actual);
    const isRendered = source !== undefined && insideOf(source)?.isRendered === true;
    const byValues = isRendered ? earlier.filter((other) => other.urn === urn) : [];
    return { isNew, formerSubjects: byValues.map((other) => other.subject) };
  };
}

function toleranceOf({ isNew, urn, isDeployed }: Finding): string | undefined {
  if (!isNew) return undefined;
  const isUnchanged = (): boolean =>
    isDeployed?.() === true || (urn !== undefined && isDeployedUnchanged(urn));
  return reasonToGoOn() ?? (isUnchanged() ? "it is deployed and unchanged" : undefined);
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
      const compare = comparing(contents, () => {
        const findings: Finding[] = [];
        known(() => {
          check({ inputs: programInputs.resources, resources }, settings, (finding) => {
            findings.push(finding);
          });
        });
        return findings;
      });
      check({ inputs: contents.inputs, resources }, settings, (found) => {
        const finding = { ...found, ...compare(found) };
        report({
          ...explained(finding, contents, texts.remediationSteps),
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
    const sources = inputs.filter(isReadAtTheEnd);
    collectUnknowns(
      sources.map((resource) => () => {
        check(resource, settings, (finding) => {
          report({ urn: resource.urn, ...finding });
        });
      }),
    );
  });
  return { ...beforeCreation, ...atTheEnd };
}
