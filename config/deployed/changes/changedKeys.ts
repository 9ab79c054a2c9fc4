import { textFix } from "../../problems/fix";
import type { Problem } from "../../problems/problem";
import { deriveText } from "../../../base/secrets/derive";
import { keyId } from "../../sections/keyNumbers";

/** A generated secret on which data can depend. */
export interface LastingKey {
  readonly purpose: string;
  readonly name: string;
  readonly length: number;
  /** Where its users read it. */
  readonly secret: { readonly namespace: string; readonly name: string; readonly key: string };
}

/** What is known of the values of one key. */
export interface KeyValues {
  /** In the stack file. */
  readonly number: number;
  /** Undefined if this run creates it. */
  readonly seed: string | undefined;
  /** From `keptSecretsIn`. It takes the place of number 1. */
  readonly kept: string | undefined;
  /** In the Secret of the state. */
  readonly stated: string | undefined;
  /** In the Secret of the cluster. */
  readonly live: string | undefined;
  /** False if the last run took the value from another source, such as `{config: …}`. */
  readonly wasGenerated: boolean;
}

/** How far the number of a deployed key is searched beyond that of the stack file. */
export const laterNumbers = 20;

/** The number under which the state generates a value; undefined for a foreign value. */
function numberOfValue(key: LastingKey, value: string, { number, seed, kept }: KeyValues) {
  if (value === kept) return 1;
  if (seed === undefined) return undefined;
  const candidates = Array.from({ length: 2 * laterNumbers }, (_, n) => number + laterNumbers - n);
  return [
    ...candidates.filter((keyNumber) => keyNumber > 1),
    ...(kept === undefined ? [1] : []),
  ].find((keyNumber) => deriveText(seed, key.purpose, key.name, keyNumber, value.length) === value);
}

/** Refuses another value of a key, unless the owner has asked for it. No message contains a value. */
export function changedKeyProblems(key: LastingKey, values: KeyValues): readonly Problem[] {
  const { number, kept, stated, live, wasGenerated } = values;
  const current = live ?? (number === 1 ? kept : undefined);
  if (current === undefined) return [];
  const id = keyId(key.purpose, key.name);
  const { namespace, name } = key.secret;
  const problem = (message: string, fix: string): readonly Problem[] => [
    { path: "keyNumbers", label: `key ${id}`, message, ...textFix(fix) },
  ];
  const numbered = (keyNumber: number): string => `set '${id}: ${keyNumber}' in hybrid:keyNumbers`;
  const found = numberOfValue(key, current, values);
  if (found === number) {
    if (current.length === key.length) return [];
    return problem(
      `expected the length ${current.length}, got ${key.length}; another length is another value, and data can depend on the old one`,
      `set 'generate: ${current.length}'. To get a new value instead, ${numbered(number + 1)}`,
    );
  }
  if (found !== undefined) {
    if (found < number || current === stated) return [];
    return problem(
      `expected the number ${found}, which the Secret ${namespace}/${name} has, got ${number}; the stack file is older than the cluster`,
      numbered(found),
    );
  }
  if (current === stated && !wasGenerated) return [];
  return problem(
    `this run would change ${key.secret.key} in the Secret ${namespace}/${name}. The state does not generate its value, and data can depend on it`,
    "restore the newest state, or keep the value: docs/runbooks/disaster.md#a-key-would-change",
  );
}
