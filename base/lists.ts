import { elementReaders, valueAt } from "./values";

/** The elements of the list at a path; none for another value. An unknown element throws. */
export const listAt = (value: unknown, ...path: readonly string[]): readonly unknown[] =>
  elementReaders(valueAt(value, ...path)).map((read) => read());

/** Pairs each item with an earlier item of the same key, if there is one. */
export const duplicates = <Item>(
  items: readonly Item[],
  keyOf: (item: Item) => string,
): readonly (readonly [item: Item, earlier: Item])[] =>
  items.flatMap((item, index) => {
    const earlier = items.slice(0, index).find((other) => keyOf(other) === keyOf(item));
    return earlier === undefined ? [] : [[item, earlier] as const];
  });
