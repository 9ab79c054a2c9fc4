import { stringify } from "yaml";
import {
  isList,
  isObject,
  type Json,
  type JsonObject,
  mergeJson,
  objectsAt,
  ownValue,
  textAt,
} from "../../../config/base/json";
import { policyKey, splitOffer } from "../../../policies/engine/stackFileLine";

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
  return [...new Map(exemptions.map((item) => [keyOf(item), item])).values()];
}

/**
 * The whole section `hybrid:policy` with the settings that messages offer; "" if they offer none.
 *
 * @param current the section in the stack file
 */
export function offeredSection(messages: readonly string[], current: JsonObject): string {
  const offers = messages.map((message) => splitOffer(message).offer).filter(isObject);
  if (offers.length === 0) return "";
  // An offered list has the items of the stack file, except for that of the exemptions.
  const exemptions = distinctExemptions(
    [current, ...offers].flatMap((policy) => objectsAt(policy, "exemptions")),
  );
  const offered = mergeJson(current, offers.reduce<Json>(union, {}));
  const section = mergeJson(offered, exemptions.length > 0 ? { exemptions } : {});
  // With YAML 1.1, the days of exemptions keep their quotes.
  return stringify({ [policyKey]: section }, { schema: "yaml-1.1" }).trim();
}
