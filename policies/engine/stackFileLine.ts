import { type Json, tryParseJson } from "../../base/json";

/** The section of the stack file that the pack reads its settings from. */
export const policyKey = "hybrid:policy";

export const allowancesKey = "hybrid:hetznerVolumes";

/** The sections in which a violation can offer settings. */
export const offeredKeys = [allowancesKey, policyKey] as const;
export type OfferedKey = (typeof offeredKeys)[number];

/** Keys of `hybrid:policy` that stand for one setting of a rule. */
export const shortKeys = [
  { key: "openPorts", rule: "open-ports-are-allowlisted", setting: "openPorts" },
  { key: "serverTypes", rule: "servers-are-as-agreed", setting: "serverTypes" },
  { key: "locations", rule: "servers-are-as-agreed", setting: "locations" },
  { key: "serverEuros", rule: "monthly-cost-is-within-budget", setting: "serverEuros" },
  { key: "budget.totalEuros", rule: "monthly-cost-is-within-budget", setting: "budgetEuros" },
  { key: "budget.vpsEuros", rule: "monthly-cost-is-within-budget", setting: "vpsBudgetEuros" },
  { key: "budget.homeEuros", rule: "monthly-cost-is-within-budget", setting: "homeBudgetEuros" },
  {
    key: "budget.storageEuros",
    rule: "monthly-cost-is-within-budget",
    setting: "storageBudgetEuros",
  },
] as const;

type Section = Readonly<Record<string, unknown>>;

/** How an owner writes settings of a rule in `hybrid:policy`. */
export function policySettings(rule: string, settings: Section): Section {
  const policy: Record<string, unknown> = {};
  const rest: Record<string, unknown> = {};
  for (const [setting, value] of Object.entries(settings)) {
    const short = shortKeys.find(
      (candidate) => candidate.rule === rule && candidate.setting === setting,
    );
    const [first, second] = short?.key.split(".") ?? [];
    if (first === undefined) rest[setting] = value;
    else if (second === undefined) policy[first] = value;
    else policy[first] = { ...(policy[first] as Section | undefined), [second]: value };
  }
  if (Object.keys(rest).length > 0) policy["rules"] = { [rule]: rest };
  return policy;
}

/*
 * The engine passes a violation on as text only. The settings that would allow it travel in its last line, as JSON
 * after a fixed prefix.
 */
const offerPrefix = "\nTo allow it, write in the stack file: ";

/** The last line of a violation that this part of a section allows. */
export const offerLine = (part: Section, key: OfferedKey = policyKey): string =>
  `${offerPrefix}${key}: ${JSON.stringify(part)}`;

/** Separates a violation from the part of a section that `offerLine` has added. */
export function splitOffer(message: string): {
  readonly text: string;
  readonly key?: OfferedKey;
  readonly offer?: Json;
} {
  const start = message.lastIndexOf(offerPrefix);
  const line = start < 0 ? "" : message.slice(start + offerPrefix.length);
  const key = offeredKeys.find((candidate) => line.startsWith(`${candidate}: `));
  const offer = key && tryParseJson(line.slice(`${key}: `.length));
  // Without JSON, the prefix is part of a value that the violation quotes.
  if (key === undefined || offer === undefined) return { text: message };
  return { text: message.slice(0, start), key, offer };
}
