import { z } from "zod";
import { nearest } from "../../base/nearest";
import { formatValue } from "../problems/problem";

/** The name of a derived key in `hybrid:keyNumbers`, such as `app/diary/ENCRYPTION_KEY`. */
export const keyId = (purpose: string, name: string): string => `${purpose}/${name}`;

export const keyNumbersSchema = z
  .record(z.string(), z.int().min(1))
  .optional()
  .describe(
    "The number of each generated key that was rotated, such as `app/diary/SESSION_KEY: 2`. Another number gives another value (docs/runbooks/rotate-secrets.md#derived-keys). Default: 1.",
  );
export type KeyNumbers = z.infer<typeof keyNumbersSchema>;

export const keyNumberOf = (numbers: KeyNumbers, purpose: string, name: string): number =>
  numbers?.[keyId(purpose, name)] ?? 1;

/** A warning for each number that names none of the keys in `used`. */
export const unusedNumberWarnings = (
  numbers: KeyNumbers,
  used: readonly string[],
): readonly string[] =>
  Object.keys(numbers ?? {})
    .filter((id) => !used.includes(id))
    .map((id) => {
      const meant = nearest(
        id.slice(0, 200).replace(/^apps?:/, "app/"),
        used.filter((usedId) => numbers?.[usedId] === undefined),
      );
      const fix =
        meant === undefined
          ? "take a name from docs/runbooks/rotate-secrets.md#derived-keys"
          : `rename it to ${meant}`;
      return `hybrid:keyNumbers: expected the name of a key in use, got ${formatValue(id)}, so this number rotates nothing. Fix: ${fix}. Remove it if its application or feature is gone for good`;
    });
