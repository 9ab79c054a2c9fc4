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
