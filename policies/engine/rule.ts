import {
  type EnforcementLevel,
  type Policy,
  type PolicyResource,
  type ReportViolation,
  type ResourceValidationArgs,
  type ResourceValidationPolicy,
  type Severity,
  type StackValidationPolicy,
} from "@pulumi/policy";
import { offeredExemption } from "../../config/problems/exemption";
import { forCode } from "../../config/problems/wording";
import { declaredInputs } from "../read/contents/declaredInputs";
import { changesOf } from "../read/patches/changes";
import {
  type Exempting,
  exemptionsSchema,
  isExempt,
  noteExpired,
  type SettingSchema,
} from "./exemptions";
import { stableSubject } from "./generatedNames";
import { settingsOfShape } from "./programShape";
import { noteUnknownSettings } from "./unknownSettings";
import { named, shownResource } from "./namedResource";
import { patchFix } from "./patchFix";
import { programInputs } from "./program";
import { isAdvisory } from "./ruleLevels";
import { type OfferedKey, offerLine, policySettings } from "./stackFileLine";
import { notingUnchecked } from "./uncheckedValues";
import { withoutSecrets } from "./secretValues";
import { violationText } from "./violation";
import { currentStack } from "./currentStack";

/** A violation: the resource, its value, and the expected value. */
export interface Finding {
  readonly subject: string;
  readonly actual: string;
  readonly expected: string;
  /** Resource that the engine shows the violation at. */
  readonly urn?: string | undefined;
  /** Settings of the rule that allow this value, where an owner may intend it. */
  readonly allowedBy?: Readonly<Record<string, Setting>> | undefined;
  /** The section of the stack file that takes `allowedBy`, if they are no settings of the rule. */
  readonly allowedIn?: OfferedKey;
  /** Fix for this resource, in place of the rule's general one. */
  readonly fix?: string | undefined;
  /** Without `allowedBy`, a refusal offers an exemption of the subject. */
  readonly offersExemption?: boolean;
}

export type Report = (finding: Finding) => void;

type Amounts = Readonly<Record<string, number>>;
type Setting = number | string | boolean | readonly string[] | Amounts;

/** A setting of a rule: the schema the engine checks it by, and its one default. */
export type Threshold = SettingSchema & {
  readonly description: string;
  readonly default: Setting;
};

type Widened<T> = T extends number
  ? number
  : T extends boolean
    ? boolean
    : T extends readonly unknown[]
      ? readonly string[]
      : T extends string
        ? string
        : Amounts;

/** The values of a rule's thresholds. */
export type Settings<T> = {
  readonly [K in keyof T]: T[K] extends { readonly default: infer D } ? Widened<D> : never;
};

export type Thresholds = Readonly<Record<string, Threshold>>;

export interface RuleTexts<T extends Thresholds> {
  readonly name: string;
  readonly description: string;
  readonly severity: Severity;
  /** Fix at the end of every message. */
  readonly remediationSteps: string;
  readonly thresholds: T;
  /** "mandatory" when absent. */
  readonly enforcementLevel?: EnforcementLevel;
  /** Why one Kubernetes object cannot decide a mandatory rule. Without it, the rule needs a policy in `hybrid:admission`. */
  readonly noAdmissionPolicy?: string;
}

function metadata<T extends Thresholds>({ thresholds, ...texts }: RuleTexts<T>): Policy {
  return {
    enforcementLevel: "mandatory",
    ...texts,
    configSchema: { properties: { ...thresholds, exemptions: exemptionsSchema } },
  };
}

/** Settings in force. The defaults apply where the engine sends no configuration. */
function settingsFor<T extends Thresholds>({
  name: rule,
  thresholds,
}: RuleTexts<T>): (configured: object) => Settings<T> {
  const defaults = Object.fromEntries(
    Object.entries(thresholds).map(([name, schema]) => [name, schema.default]),
  );
  return (configured) => ({ ...defaults, ...settingsOfShape(rule), ...configured }) as Settings<T>;
}

/** The text of a finding: with a stable subject, with the most specific fix, without secrets, and with its offer. */
function messageOf(finding: Finding, texts: RuleTexts<Thresholds>, urn: string): string {
  const { name: rule, remediationSteps } = texts;
  const subject = stableSubject(finding.subject);
  const shown = withoutSecrets(
    { ...finding, subject, fix: patchFix(rule, urn) ?? finding.fix },
    urn,
  );
  const written = violationText({
    problem: `${shown.subject}: ${shown.actual}, expected ${shown.expected}`,
    fix: shown.fix ?? remediationSteps,
  });
  const text = currentStack().isInCode ? forCode(written) : written;
  const { allowedBy, allowedIn } = shown;
  if (allowedBy !== undefined)
    return text + offerLine(allowedIn ? allowedBy : policySettings(rule, allowedBy), allowedIn);
  // An exemption of a subject with a secret would print the secret.
  const offersExemption = finding.offersExemption === true && shown.subject === subject;
  if (!offersExemption || isAdvisory(texts)) return text;
  return text + offerLine({ exemptions: [offeredExemption(rule, subject)] });
}

/** Adds what the pack has assumed about the resource of a finding. */
export function withAssumed(finding: Finding, assumptions: readonly string[] = []): Finding {
  if (assumptions.length === 0) return finding;
  return { ...finding, actual: `${finding.actual} (assumed: ${assumptions.join("; ")})` };
}

/** Names the patches of the object of a finding. */
export function withPatchesNamed(finding: Finding, inputs: Program["inputs"]): Finding {
  const resource = inputs.find(({ urn }) => urn === finding.urn);
  const patches = (resource ? changesOf(resource).patches : [])
    .filter(({ target }) => finding.subject.startsWith(target))
    .map(({ shown }) => shown);
  if (patches.length === 0) return finding;
  return { ...finding, actual: `${finding.actual} (after ${patches.join(" and ")})` };
}

/** @param ownUrn the resource that a rule about single resources reads */
function reporter(
  texts: RuleTexts<Thresholds>,
  configured: Exempting,
  report: ReportViolation,
  ownUrn = "",
): Report {
  const { name, thresholds } = texts;
  noteExpired(name, configured);
  noteUnknownSettings(name, configured, Object.keys(thresholds));
  return (finding) => {
    if (isExempt(configured.exemptions ?? [], finding.subject)) return;
    const { urn = ownUrn } = finding;
    const derived = programInputs.derived.get(urn);
    const message = messageOf(withAssumed(finding, derived?.assumptions), texts, urn);
    // An object of a YAML file registers with the file, and as a resource of its own.
    const isRepeated =
      urn.includes("kubernetes:yaml") && !programInputs.isFirstReport(`${name} ${message}`);
    if (!isRepeated) report(message, derived?.holderUrn ?? finding.urn);
  };
}

/** A chart can repeat one fault in each of its objects. */
const mostFindingsOfResource = 20;

/** Runs a check, and reports the number of its further findings in place of each of them. */
function withoutFlood(
  configured: Exempting,
  report: Report,
  check: (report: Report) => void,
): void {
  const counts = new Map<string, number>();
  const firstOmitted = new Map<string, Finding>();
  try {
    check((finding) => {
      const { urn, subject } = finding;
      if (urn === undefined || isExempt(configured.exemptions ?? [], subject)) {
        report(finding);
        return;
      }
      const count = (counts.get(urn) ?? 0) + 1;
      counts.set(urn, count);
      if (count <= mostFindingsOfResource) report(finding);
      else if (!firstOmitted.has(urn)) firstOmitted.set(urn, finding);
    });
  } finally {
    // Also if the check ends with unknown values.
    for (const [urn, finding] of firstOmitted) {
      const rest = (counts.get(urn) ?? 0) - mostFindingsOfResource - 1;
      const actual = `${finding.actual} (and ${rest} more findings in the same resource)`;
      report(rest === 0 ? finding : { ...finding, actual });
    }
  }
}

/** A rule about single resources. It reads their inputs before they are created. */
export function resourceRule<T extends Thresholds>(
  texts: RuleTexts<T>,
  check: (resource: ResourceValidationArgs, settings: Settings<T>, report: Report) => void,
): ResourceValidationPolicy {
  const settingsOf = settingsFor(texts);
  return {
    ...metadata(texts),
    validateResource: (resource, reportViolation) => {
      programInputs.note(resource);
      const configured = resource.getConfig();
      const settings = settingsOf(configured);
      const report = reporter(texts, configured, reportViolation, resource.urn);
      const scope = { rule: texts.name, resource: shownResource(resource), isOfStack: false };
      notingUnchecked(scope, () => {
        check(resource, settings, report);
      });
    },
  };
}

/** The part of the other builders that runs at the end of the preview. No rule calls it directly. */
export function stackRule<T extends Thresholds>(
  texts: RuleTexts<T>,
  check: (resources: readonly PolicyResource[], settings: Settings<T>, report: Report) => void,
): StackValidationPolicy {
  const settingsOf = settingsFor(texts);
  return {
    ...metadata(texts),
    validateStack: (stack, reportViolation) => {
      const configured = stack.getConfig();
      const settings = settingsOf(configured);
      const report = reporter(texts, configured, reportViolation);
      // The same objects, because they refer to each other.
      const resources = stack.resources.map(named);
      notingUnchecked({ rule: texts.name, isOfStack: true }, () => {
        withoutFlood(configured, report, (limited) => {
          check(resources, settings, limited);
        });
      });
    },
  };
}

/** All resources of a run. */
export interface Program {
  /** Every resource with its inputs. */
  readonly inputs: readonly ResourceValidationArgs[];
  /** The same resources with their outputs, parents and dependencies. */
  readonly resources: readonly PolicyResource[];
}

/** A rule that compares resources. It reads their `declaredInputs` and their outputs at the end of the preview. */
export function programRule<T extends Thresholds>(
  texts: RuleTexts<T>,
  check: (program: Program, settings: Settings<T>, report: Report) => void,
): StackValidationPolicy {
  const ruleOn = (inputs: Program["inputs"]): StackValidationPolicy =>
    stackRule(texts, (resources, settings, report) => {
      check({ inputs, resources }, settings, (finding) => {
        report(withPatchesNamed(finding, inputs));
      });
    });
  return {
    ...metadata(texts),
    validateStack: async (stack, reportViolation) => {
      const inputs = await declaredInputs(programInputs.resources, stack.resources);
      await ruleOn(inputs).validateStack(stack, reportViolation);
    },
  };
}
