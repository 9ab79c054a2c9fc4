import { costPolicy, packNote } from "../../stack/state/engineOutput";
import type { PolicyFinding } from "./events";

/** Changes a text of a pack before it is printed. */
type Edit = (text: string, isForeign: boolean) => string;

export const isCostReport = ({ policy, foreign }: PolicyFinding): boolean =>
  policy === costPolicy && foreign === undefined;

/** The first line of the message. */
const descriptionOf = ({ message }: PolicyFinding): string => message.replace(/\n[^]*/, "");

/** The message without the description of the policy. */
export const detailsOf = ({ message }: PolicyFinding): string => message.replace(/^[^\n]*\n?/, "");

/**
 * Our messages have the form `<finding>. Fix: <the rest of the line>`. Further lines offer a setting.
 *
 * The engine passes on a violation as one string. Its parts serve only the layout: a message of another form is printed whole.
 */
function splitAtFix(text: string): { finding: string; fix: string; offer: string } {
  const [, finding = text, fix = "", offer = ""] = /^([^]*?) (Fix: .*)\n?([^]*)$/.exec(text) ?? [];
  return { finding, fix, offer };
}

/** Messages with the same fix stand together, and the fix follows the last of them. */
const withEachFixOnce = (texts: readonly string[]): readonly string[] =>
  [...Map.groupBy(texts, (text) => splitAtFix(text).fix)].flatMap(([fix, sharing]) => {
    if (fix === "" || sharing.length === 1) return sharing;
    const parts = sharing.map(splitAtFix);
    return [
      ...parts.map(({ finding }) => finding),
      fix,
      ...new Set(parts.map(({ offer }) => offer)),
    ];
  });

function headingOf(finding: PolicyFinding, edit: Edit): string {
  const { policy, foreign } = finding;
  if (foreign === undefined) return `${policy}: ${descriptionOf(finding)}`;
  return `${policy} ${packNote(foreign.pack)}: ${edit(descriptionOf(finding), true)}`;
}

function textOf(finding: PolicyFinding, edit: Edit): string {
  const { foreign } = finding;
  const details = edit(detailsOf(finding), foreign !== undefined);
  if (foreign === undefined) return details;
  const text = details === "" ? foreign.resource : `${foreign.resource}: ${details}`;
  return text.replaceAll("\n", "\n  ");
}

/** Findings below the name and the description of their policy. */
export const findingLines = (findings: readonly PolicyFinding[], edit: Edit): readonly string[] =>
  [...Map.groupBy(findings, (finding) => headingOf(finding, edit))].flatMap(
    ([heading, ofPolicy]) => {
      const texts = ofPolicy.map((finding) => textOf(finding, edit));
      const printed = ofPolicy[0]?.foreign ? texts : withEachFixOnce(texts);
      return [heading, ...printed.filter(Boolean).map((text) => text.replaceAll(/^/gm, "  "))];
    },
  );
