import type { Settings } from "../../../config/sections/settings";
import { worded } from "../../../config/problems/wording";
import type { Plan } from "../../deploy/guard/plan";
import { planCost } from "../../deploy/guard/prices";
import { costChange } from "../../deploy/guard/summary";
import { resourceLines } from "../../deploy/preview/edits";
import {
  isRejected,
  ownersGroup,
  type PreviewEvents,
  providersGroup,
} from "../../deploy/preview/events";
import { detailsOf, findingLines, isCostReport } from "../../deploy/preview/findings";
import { previewReport } from "../../deploy/preview/report";
import type { GuardResult } from "../../deploy/up/guard";
import type { BaseVerdict } from "./base/verdict";
import { valueHider } from "./hiddenValues";
import { withoutDecrypted } from "../../../config/problems/decrypted";

export interface Verdict {
  readonly stack: string;
  readonly isLive: boolean;
  readonly isAccepted: boolean;
  readonly events: PreviewEvents;
  readonly settings?: Settings | undefined;
  /** Of the stack file. */
  readonly sections: unknown;
  /** Whether a setting of the stack file is encrypted. */
  readonly hasEncrypted: boolean;
  readonly compared?: BaseVerdict | undefined;
  /** Of a preview against a state, if the program has ended. */
  readonly guarded?:
    | ({ readonly plan: Plan; readonly today: string } & Pick<GuardResult, "findings" | "advice">)
    | undefined;
}

/**
 * Providers and the owner's code warn too, and the engine does not report who has. Our warnings begin with a setting or
 * an application, or have a fix. In any other one, more values are hidden.
 */
const ownWarning = /^(hybrid:|settings\.|[Aa]pplication '|App\()|\sFix: |\n +fix: /;

/** GitHub refuses a comment of more than 65,536 characters. */
const mostCharacters = 60_000;

/** No text can end an indented code block, and nothing in it is a link, a mention or a command of GitLab. */
const block = (title: string, text: string): string =>
  text === ""
    ? ""
    : `\n### ${title}\n\n${worded(withoutDecrypted(text))
        .replaceAll(/(?!\n)[\p{Cc}\p{Cf}]/gu, " ")
        .replaceAll(/^(?=.)/gm, "    ")}\n`;

const heading = (stack: string, result: string): string =>
  `## Stack \`${stack.replaceAll(/[^\w./-]/g, "?")}\`: ${result}\n`;

const withoutBase =
  "This offline preview compares with an empty stack, and the plan guard has not run.";

/** It stays if the command ends early. */
export const unfinishedSummary = (stack: string): string =>
  `${heading(stack, "not checked")}\nThe preview has not ended. Its log has the reason.\n`;

/** An error can quote any value, also one of the owner's code. */
function errorText(errors: readonly string[]): string {
  const paths = new Set(
    errors.flatMap((text) => text.match(/(?<=^\s*)(?:hybrid:|settings\.)[\w.[\]-]+(?=: )/gm) ?? []),
  );
  return [...paths, "The log of the preview has the messages."].join("\n");
}

/** For a stack file that is refused before the engine starts. */
export const refusedSummary = (stack: string, error: string): string =>
  heading(stack, "refused") + block("Errors", errorText([error]));

/** The result of a preview in Markdown, for a pull request. */
export function summaryOf({
  stack,
  isLive,
  isAccepted,
  events,
  settings,
  sections,
  hasEncrypted,
  guarded,
  compared,
}: Verdict): string {
  const hide = valueHider(sections, hasEncrypted);
  const others = events.findings.filter((finding) => !isCostReport(finding));
  const findings = (level: boolean): string =>
    findingLines(
      others.filter(({ isMandatory }) => isMandatory === level),
      hide,
    ).join("\n");
  const cost = [
    ...(guarded && isLive ? [costChange(planCost(guarded.plan, guarded.today))] : []),
    ...events.findings.filter(isCostReport).map(detailsOf),
  ];
  const hasFailed = events.errors.length > 0 || (!isAccepted && !guarded && !isRejected(events));
  const hidden = (message: string): string => hide(message, !ownWarning.test(message));
  const warnings = events.warnings.map(hidden);
  // The guards of an offline preview have read no state of the real stack.
  const refusals = compared && events.isRefusedByGuard ? events.errors.map(hidden) : [];
  const plain = { ...events, findings: [], errors: [], warnings };
  const text = [
    heading(stack, isAccepted ? "accepted" : "refused"),
    ...(compared?.opening ?? (isLive ? [] : [withoutBase])).map((line) => `\n${line}\n`),
    block("Refused by a guard", refusals.join("\n")),
    block("Errors", hasFailed && refusals.length === 0 ? errorText(events.errors) : ""),
    block("Violations", findings(true)),
    block("Plan guard", guarded ? hide(guarded.findings) + guarded.advice : ""),
    block("Cost", cost.join("\n")),
    block("Advisories", findings(false)),
    block("Plan", hasFailed ? "" : previewReport(stack, plain, {}, settings?.features, settings)),
    block("Not compared", compared?.notCompared.join("\n") ?? ""),
    // The engine does not tell whose code has given a resource such a parent.
    block(
      "Resources in our components",
      (isLive || guarded) && !hasFailed
        ? resourceLines(
            events.changes.filter(({ group }) => ![ownersGroup, providersGroup].includes(group)),
          ).join("\n")
        : "",
    ),
  ].join("");
  if (text.length <= mostCharacters) return text;
  return `${text.slice(0, text.lastIndexOf("\n", mostCharacters))}\n\nThe log of the preview has the rest.\n`;
}
