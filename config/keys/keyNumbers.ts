import { z } from "zod";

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
