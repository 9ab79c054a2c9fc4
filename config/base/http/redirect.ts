/** The most redirects that one download follows. containerd stops after as many requests. */
export const redirectLimit = 10;

/**
 * The target of a redirect. A server that the user has named with `http:` may redirect within itself.
 *
 * @throws Error for any other target without TLS
 */
export function redirectTarget(from: URL, location: string): URL {
  const target = new URL(location, from);
  if (target.protocol === "https:" || target.origin === from.origin) return target;
  throw new Error(`expected a redirect to https, got ${target.protocol}//${target.host}`);
}
