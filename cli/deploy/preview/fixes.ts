import { stringify } from "yaml";
import {
  isList,
  isObject,
  type Json,
  type JsonObject,
  mergeJson,
  ownValue,
} from "../../../config/base/json";
import { policyKey, splitOffer } from "../../../policies/engine/stackFileLine";

/**
 * The distinct fixes of the messages as shell input. A fix that is not a command becomes a comment.
 *
 * The engine passes on only text, from the program, its hooks, providers and the pack, and `pulumi up` shows all of
 * it. A message therefore cannot carry a `Remedy`. Its form is `<subject>: <finding>. Fix: <the rest of the line>`.
 */
export function fixesIn(messages: readonly string[]): readonly string[] {
  const fixes = messages.flatMap((message) =>
    [...message.matchAll(/^(.*?)\bfix: (.+)$/gim)].map(([, finding = "", fix = ""]) => {
      if (/^(?:pulumi|make) (?!.*, (?:and|or|then) )/.test(fix)) return fix.trim();
      const [subject = ""] = /^.*?: (?=.*, expected )/.exec(finding) ?? [];
      // An interactive zsh has no comments, and would run the text between backticks.
      return `# ${subject}${fix.trim()}`.replaceAll("`", "");
    }),
  );
  return [...new Set(fixes)];
}

/** Merges two settings, so that the result allows everything that either allows. */
function union(one: Json | undefined, other: Json): Json {
  if (isList(one) && isList(other)) return [...new Set([...one, ...other])];
  if (typeof one === "number" && typeof other === "number") return Math.max(one, other);
  if (!isObject(one) || !isObject(other)) return other;
  const entries = Object.entries(other).map(
    ([key, value]) => [key, union(ownValue(one, key), value)] as const,
  );
  return { ...one, ...Object.fromEntries(entries) };
}

/**
 * The whole section `hybrid:policy` with the settings that messages offer; "" if they offer none.
 *
 * @param current the section in the stack file
 */
export function offeredSection(messages: readonly string[], current: JsonObject): string {
  const offers = messages.map((message) => splitOffer(message).offer).filter(isObject);
  if (offers.length === 0) return "";
  const section = mergeJson(current, offers.reduce<Json>(union, {}));
  // With YAML 1.1, the days of exemptions keep their quotes.
  return stringify({ [policyKey]: section }, { schema: "yaml-1.1" }).trim();
}
