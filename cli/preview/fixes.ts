import { stringify } from "yaml";
import {
  isList,
  isObject,
  type Json,
  type JsonObject,
  mergeJson,
  ownValue,
} from "../../config/json";
import { policyKey } from "../../policies/engine/stackFileLine";

const offer = /\nTo allow it, write in the stack file: hybrid:policy: (\{.*\})$/m;

/** A message without the settings that it offers. */
export const withoutOffer = (message: string): string => message.replace(offer, "");

/** The distinct fixes of the messages as shell input. A fix that is not a command becomes a comment. */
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
  const offers = messages
    .flatMap((message) => offer.exec(message)?.[1] ?? [])
    .map((json) => JSON.parse(json) as Json);
  if (offers.length === 0) return "";
  const section = mergeJson(current, offers.reduce(union));
  // With YAML 1.1, the days of exemptions keep their quotes.
  return stringify({ [policyKey]: section }, { schema: "yaml-1.1" }).trim();
}
