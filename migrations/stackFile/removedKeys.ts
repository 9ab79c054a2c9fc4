import { isRecord } from "../../base/values";

/* The stack file in a backup of an earlier release can have keys that today's schema lacks. */

type Sections = Readonly<Record<string, unknown>>;

export interface RemovedKey {
  readonly section: string;
  readonly key: string;
  /** What takes its place, as a sentence without a final period. */
  readonly replacement: string;
}

const byAllowances =
  "hybrid:hetznerVolumes states the volumes that a namespace may have at Hetzner";

/** Up to 0.8.0, an owner listed the volumes that the policy pack could not count. */
const removedKeys: readonly RemovedKey[] = [
  { section: "policy", key: "volumes", replacement: byAllowances },
];

/** The sections in today's form, and the removed keys that they had. */
export function withoutRemovedKeys(written: Sections): {
  readonly sections: Sections;
  readonly removed: readonly RemovedKey[];
} {
  const sections = { ...written };
  const removed: RemovedKey[] = [];
  for (const removedKey of removedKeys) {
    const section = sections[removedKey.section];
    if (!isRecord(section) || !Object.hasOwn(section, removedKey.key)) continue;
    const { [removedKey.key]: _value, ...rest } = section;
    sections[removedKey.section] = rest;
    removed.push(removedKey);
  }
  return { sections, removed };
}

/** What takes the place of a rule or of a rule's setting that the policy pack had up to 0.8.0. */
export const removedPolicyNames: ReadonlyMap<string, string> = new Map([
  ["volumes-are-counted", byAllowances],
  ["storageClasses", "the pack finds each class of Hetzner that the program declares"],
]);
