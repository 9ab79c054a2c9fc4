/** Calls a function at most once for each key, and shares its result. */
export function once<T extends object, Key = void>(load: (key: Key) => T): (key: Key) => T {
  const results = new Map<Key, T>();
  return (key) => {
    const result = results.get(key) ?? load(key);
    results.set(key, result);
    return result;
  };
}
