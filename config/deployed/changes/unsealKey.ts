import { settingFix } from "../../problems/fix";
import type { Settings } from "../../sections/settings";
import { type RefusedChange, refusedChange } from "./refusedChange";

/** On the record of a rollout: the number of the static key with which all Vault pods have started. */
export const unsealKeyAnnotation = "hybrid.cluster/unseal-key";

/**
 * Refuses a key that does not follow the one of Vault's data. A server reads only its key and the previous one.
 *
 * @param used the number of the data's key; 0 without a static seal
 * @param newest the number of keys in the state. They must stay, so this number is accepted.
 */
export function skippedUnsealKey(
  { vault }: Settings,
  used: number,
  newest: number,
): readonly RefusedChange[] {
  const path = "vault.unseal.keyNumber";
  const highest = Math.max(used + 1, newest);
  if (used === 0 || vault.unseal.keyNumber <= highest) return [];
  const found = `the Vault pods may still use key ${used}, got ${vault.unseal.keyNumber}`;
  return [refusedChange(path, { path, found, ...settingFix(path, highest) })];
}
