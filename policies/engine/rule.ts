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
import { RunNotes } from "./runNotes";
import { offerLine, stackFileLine } from "./stackFileLine";
import { notingUnchecked } from "./uncheckedValues";
import { withoutSecrets } from "./secretValues";
import { type Violation, violationText } from "./violation";

/** A violation: the resource, its value, and the expected value. */
export interface Finding {
  readonly subject: string;
  /** The subject in an earlier release. Exemptions may still name it. */
  readonly formerSubject?: string;
  /** The subjects of the findings by a chart's values, which this one replaces. Exemptions may still name all of them. */
  readonly formerSubjects?: readonly string[];
  readonly actual: string;
  readonly expected: string;
  /** Resource that the engine shows the violation at. */
  readonly urn?: string | undefined;
  /** Settings of the rule that allow this value, where an owner may intend it. */
  readonly allowedBy?: Readonly<Record<string, Setting>> | undefined;
  /** Fix for this resource, in place of the rule's general one. */
  readonly fix?: string | undefined;
  /** With any of these subjects, the finding is only an advisory of `volumes-are-counted`. */
  readonly earlierVolumes?: readonly string[];
  /** For a `contentRule`: earlier releases accepted this, so it stops only the deployment that would create it. */
  readonly isNew?: boolean | undefined;
  /** Whether the state has this fault although its resource changes. */
  readonly isDeployed?: () => boolean;
  /** Returns the reason, if the finding is only an advisory of `tolerated-violations-are-listed`. */
  readonly tolerance?: () => string | undefined;
}

/** For `tolerated-violations-are-listed`. */
export const toleratedViolations = new RunNotes<Violation & { readonly urn: string | undefined }>();

/** For `volumes-are-counted`, which lists the last finding of each `limit`. */
export const toleratedFindings = new RunNotes<Finding & { readonly limit: string }>();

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

export interface RuleTexts<T extends Readonly<Record<string, Threshold>>> {
  readonly name: string;
  readonly description: string;
  readonly severity: Severity;
  /** Fix at the end of every message. */
  readonly remediationSteps: string;
  readonly thresholds: T;
  /** "mandatory" when absent. */
  readonly enforcementLevel?: EnforcementLevel;
}

type Thresholds = Readonly<Record<string, Threshold>>;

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

/** An exemption names the subject, its former name, or all subjects that it replaces. */
function isExempted(
  { subject, formerSubject = subject, formerSubjects = [] }: Finding,
  { exemptions = [] }: Exempting,
): boolean {
  const hasExemption = (name: string): boolean => isExempt(exemptions, name);
  if (hasExemption(subject) || hasExemption(formerSubject)) return true;
  return formerSubjects.length > 0 && formerSubjects.every(hasExemption);
}

/** The parts of a finding that are printed. */
type ShownFinding = Pick<Finding, "subject" | "actual" | "expected" | "urn" | "allowedBy"> & {
  readonly fix: string;
};

/** The finding with a stable subject, with the most specific fix, and without secrets. */
function shownFinding(finding: Finding, texts: RuleTexts<Thresholds>, urn: string): ShownFinding {
  const subject = stableSubject(finding.subject);
  const fix = patchFix(texts.name, urn) ?? finding.fix;
  // Only what is printed is searched for secrets.
  const { earlierVolumes: _volumes, formerSubjects: _subjects, ...printed } = finding;
  const shown = withoutSecrets({ ...printed, subject, fix }, urn);
  return { ...shown, fix: shown.fix ?? texts.remediationSteps };
}

const problemOf = ({ subject, actual, expected }: ShownFinding): string =>
  `${subject}: ${actual}, expected ${expected}`;

function noteEarlierVolumes(
  rule: string,
  { subject, actual, expected, allowedBy, fix }: ShownFinding,
  earlierVolumes: readonly string[],
  limit: string,
): void {
  toleratedFindings.note({
    limit,
    subject,
    actual: `${actual} with the volumes of ${earlierVolumes.join(", ")}, which earlier releases did not count`,
    expected,
    fix: allowedBy ? `to keep them, write ${stackFileLine(rule, allowedBy)}` : fix,
  });
}

function noteTolerated(rule: string, finding: ShownFinding, reason: string): void {
  const { allowedBy, fix, urn } = finding;
  const orKeep = allowedBy ? ` To keep it, write ${stackFileLine(rule, allowedBy)}` : "";
  toleratedViolations.note({
    problem: `${problemOf(finding)}. ${rule} does not refuse this, because ${reason}`,
    fix: fix + orKeep,
    urn,
  });
}

function messageOf(rule: string, finding: ShownFinding): string {
  const { allowedBy, fix } = finding;
  const offer = allowedBy === undefined ? "" : offerLine(rule, allowedBy);
  return violationText({ problem: problemOf(finding), fix }) + offer;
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
    if (isExempted(finding, configured)) return;
    const { earlierVolumes = [], tolerance, urn = ownUrn } = finding;
    const shown = shownFinding(finding, texts, urn);

    if (earlierVolumes.length > 0) {
      const limit = ownUrn === "" ? shown.subject : name;
      noteEarlierVolumes(name, shown, earlierVolumes, limit);
      return;
    }
    const reason = tolerance?.();
    if (reason !== undefined) {
      noteTolerated(name, shown, reason);
      return;
    }
    const message = messageOf(name, shown);
    // An object of a YAML file registers with the file, and as a resource of its own.
    const isRepeated =
      urn.includes("kubernetes:yaml") && !programInputs.isNew(`${name} ${message}`);
    if (!isRepeated) report(message, finding.urn);
  };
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

/** A rule that compares resources. It reads their outputs at the end of the preview. */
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
        check(resources, settings, report);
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

/** A rule that compares resources by their inputs. It runs at the end of the preview. */
export function programRule<T extends Thresholds>(
  texts: RuleTexts<T>,
  check: (program: Program, settings: Settings<T>, report: Report) => void,
): StackValidationPolicy {
  return stackRule(texts, (resources, settings, report) => {
    check({ inputs: programInputs.resources, resources }, settings, report);
  });
}
