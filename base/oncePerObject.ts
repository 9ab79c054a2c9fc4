/** Caches the result of a function for each object, which must not change afterwards. Errors are not cached. */
export function oncePerObject<Key extends object, Result>(
  read: (key: Key) => Result,
): (key: Key) => Result {
  const results = new WeakMap<Key, Result>();
  return (key) => {
    if (!results.has(key)) results.set(key, read(key));
    return results.get(key) as Result;
  };
}
