import { missingIn, collectUnknowns } from "./unknown";

/** A resource. All rules get the same object for its properties, which is the key of the caches. */
interface Known {
  readonly props: object;
}

/** Caches the result of a reader for each resource, for all rules. Errors are not cached. */
export function oncePerResource<R extends Known, T>(read: (resource: R) => T): (resource: R) => T {
  const results = new WeakMap<object, { readonly value: T }>();
  return (resource) => {
    const before = results.get(resource.props);
    if (before !== undefined) return before.value;
    const value = read(resource);
    results.set(resource.props, { value });
    return value;
  };
}

/** The same for a reader that calls `visit` several times, where some values may be unknown. */
export function showingOnce<R extends Known, T>(
  show: (resource: R, visit: (item: T) => void) => void,
): (resource: R, visit: (item: T) => void) => void {
  const found = oncePerResource((resource: R) => {
    const all: T[] = [];
    try {
      show(resource, (item) => all.push(item));
      return { all, rest: [] };
    } catch (error) {
      if (missingIn(error) === undefined) throw error;
      // Every caller gets the error for the missing values.
      const fail = (): never => {
        throw error;
      };
      return { all, rest: [fail] };
    }
  });
  return (resource, visit) => {
    const { all, rest } = found(resource);
    if (all.length + rest.length === 0) return;
    collectUnknowns([
      ...all.map((item) => () => {
        visit(item);
      }),
      ...rest,
    ]);
  };
}
