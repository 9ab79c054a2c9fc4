import {
  type Allowance,
  type Claim,
  type Ledger,
  mibPerGib,
  newClass,
  standardClass,
} from "./ledger";

export type Random = () => number;

const between = (random: Random, least: number, most: number): number =>
  least + Math.floor(random() * (most - least + 1));

export function pick<Item>(random: Random, items: readonly Item[]): Item {
  const item = items[between(random, 0, items.length - 1)];
  if (item === undefined) throw new Error("there is nothing to pick from");
  return item;
}

export const shuffled = <Item>(random: Random, items: readonly Item[]): readonly Item[] =>
  items
    .map((item) => ({ item, rank: random() }))
    .toSorted((first, second) => first.rank - second.rank)
    .map(({ item }) => item);

/** One namespace has allowances of two classes, and one has only that of the new class. */
export const generatedAllowances = (random: Random): readonly Allowance[] =>
  [
    { namespace: "team-a", storageClass: standardClass },
    { namespace: "team-b", storageClass: standardClass },
    { namespace: "team-b", storageClass: newClass },
    { namespace: "team-c", storageClass: newClass },
  ].map((target) => ({
    ...target,
    count: between(random, 2, 4),
    totalGiB: between(random, 5, 60),
  }));

/** One claim takes the size of the allowance, and Hetzner bills its smallest volume for each other. */
export const mostExpensiveUse = (allowance: Allowance, prefix: string): readonly Claim[] =>
  Array.from({ length: allowance.count }, (_, index) => ({
    namespace: allowance.namespace,
    storageClass: allowance.storageClass,
    name: `${prefix}-${index}`,
    mib: index === 0 ? allowance.totalGiB * mibPerGib - (allowance.count - 1) : 1,
  }));

/** A size that the room still has: the least, the most, or one between. */
export const sizeWithin = (random: Random, least: number, room: number): number =>
  pick(random, [least, room, between(random, least, Math.ceil((least + room) / 2))]);

/** A size just above the room, or far above it. */
export const sizeBeyond = (random: Random, room: number): number =>
  Math.max(room, 0) + pick(random, [1, 500 * mibPerGib]);

/** Undefined if each of these allowances is full. */
export function claimWithin(
  random: Random,
  ledger: Ledger,
  allowances: readonly Allowance[],
  name: string,
): Claim | undefined {
  const open = allowances.filter((allowance) => ledger.fits({ ...allowance, name, mib: 1 }));
  if (open.length === 0) return undefined;
  const { namespace, storageClass } = pick(random, open);
  const room = ledger.roomAt({ namespace, storageClass });
  return { namespace, storageClass, name, mib: sizeWithin(random, 1, room.mib) };
}

/** Beyond the number or the size of an allowance, or in a namespace without one for its class. */
export function claimBeyond(
  random: Random,
  ledger: Ledger,
  namespaces: readonly string[],
  storageClasses: readonly string[],
  name: string,
): Claim {
  const target = {
    namespace: pick(random, namespaces),
    storageClass: pick(random, storageClasses),
  };
  const room = ledger.roomAt(target);
  return { ...target, name, mib: room.count > 0 ? sizeBeyond(random, room.mib) : 1 };
}
