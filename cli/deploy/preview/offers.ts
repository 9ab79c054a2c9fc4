import { stringify } from "yaml";
import {
  isList,
  isObject,
  type Json,
  type JsonObject,
  mergeJson,
  objectsAt,
  textAt,
} from "../../../base/json";
import { uniqueBy } from "../../../base/uniqueBy";
import { ownValue } from "../../../base/values";
import { type OfferedKey, offeredKeys, splitOffer } from "../../../policies/engine/stackFileLine";

/** Merges two settings, so that the result allows everything that either allows. */
function union(first: Json | undefined, second: Json): Json {
  if (isList(first) && isList(second)) return [...new Set([...first, ...second])];
  if (typeof first === "number" && typeof second === "number") return Math.max(first, second);
  if (!isObject(first) || !isObject(second)) return second;
  const entries = Object.entries(second).map(
    ([key, value]) => [key, union(ownValue(first, key), value)] as const,
  );
  return { ...first, ...Object.fromEntries(entries) };
}

/** The last item for each rule and resource, so that an offer renews an expired exemption. */
function distinctExemptions(exemptions: readonly JsonObject[]): readonly JsonObject[] {
  const keyOf = (item: JsonObject): string => `${textAt(item, "rule")} ${textAt(item, "resource")}`;
  return uniqueBy(exemptions, keyOf);
}

/** A section of the stack file with offered parts. An offered list has the items of the section, except for that of the exemptions. */
function withOffers(current: JsonObject, offers: readonly JsonObject[]): Json {
  const exemptions = distinctExemptions(
    [current, ...offers].flatMap((section) => objectsAt(section, "exemptions")),
  );
  const offered = mergeJson(current, offers.reduce<Json>(union, {}));
  return mergeJson(offered, exemptions.length > 0 ? { exemptions } : {});
}

function instruction(existing: readonly boolean[]): string {
  const sections = existing.length === 1 ? "this section" : "these sections";
  if (!existing.includes(true)) return `add ${sections} to`;
  return existing.includes(false) ? `add or replace ${sections} in` : `replace ${sections} of`;
}

/**
 * The whole sections with the settings that messages offer, and what to do with them. Undefined if they offer none.
 *
 * @param current the sections in the stack file
 */
export function offeredSections(
  messages: readonly string[],
  current: Readonly<Record<OfferedKey, JsonObject>>,
): { readonly instruction: string; readonly text: string } | undefined {
  const all = messages.map(splitOffer);
  const sections = offeredKeys.flatMap((key) => {
    const offers = all
      .flatMap((split) => (split.key === key ? [split.offer] : []))
      .filter(isObject);
    return offers.length === 0 ? [] : [[key, withOffers(current[key], offers)] as const];
  });
  if (sections.length === 0) return undefined;
  return {
    instruction: instruction(sections.map(([key]) => Object.keys(current[key]).length > 0)),
    // With YAML 1.1, the days of exemptions keep their quotes.
    text: stringify(Object.fromEntries(sections), { schema: "yaml-1.1" }).trim(),
  };
}
