import { elementReaders, valueAt } from "./values";

/** The elements of the list at a path; none for another value. An unknown element throws. */
export const listAt = (value: unknown, ...path: readonly string[]): readonly unknown[] =>
  elementReaders(valueAt(value, ...path)).map((read) => read());
