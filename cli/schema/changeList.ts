import type { ChangeRule } from "../../config/sections/changeRules";
import { withLinks } from "./markdownTable";

const ruleNames: Readonly<Record<ChangeRule["kind"], string>> = {
  "in place": "",
  "node by node": "Node by node.",
  upgrade: "By `hybrid upgrade`.",
  refused: "",
};

/**
 * Empty for a plain change in place. A refusal prints its reason and its steps, so the text has only
 * the page of the steps, or without one the reason.
 */
export function ruleText(rule: ChangeRule | undefined): string {
  if (rule === undefined) return "";
  const { kind, note, refusal } = rule;
  const changes = refusal?.when === undefined ? "" : ` for ${refusal.when}`;
  const page = refusal?.steps.match(/docs\/[\w/-]+\.md(?:#[\w-]+)?/)?.[0];
  const refused =
    refusal && `**Refused**${changes}${page === undefined ? `: ${refusal.reason}` : ` (${page})`}.`;
  return withLinks([ruleNames[kind], note, refused].filter(Boolean).join(" "));
}

/** The outermost map of a key whose keys all have the same text, or else the key. */
function shortest(path: string, texts: ReadonlyMap<string, string>): string {
  const maps = [...path.matchAll(/(?<=\w)(?:\[\])?\./g)].map(({ index }) => path.slice(0, index));
  const isUniform = (map: string): boolean =>
    [...texts]
      .filter(([key]) => [".", "[]"].some((next) => key.startsWith(map + next)))
      .every(([, text]) => text === texts.get(path));
  return maps.find(isUniform) ?? path;
}

/**
 * The rules of a section as a list that has each of them once, with its keys.
 *
 * @param texts the text of each key that has a rule, by its path in the section
 */
export function changeList(texts: ReadonlyMap<string, string>): readonly string[] {
  const stated = [...texts].filter(([, text]) => text !== "");
  const items = [...Map.groupBy(stated, ([, text]) => text)].map(([text, group]) => {
    const keys = new Set(group.map(([path]) => `\`${shortest(path, texts)}\``));
    return `- ${[...keys].join(", ")}: ${text}`;
  });
  return items.length === 0 ? [] : ["Changes:", items.join("\n")];
}
