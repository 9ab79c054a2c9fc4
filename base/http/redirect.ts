import type { StreamedResponse } from "./client";

/** The most redirects that one request follows. containerd stops after as many requests. */
const redirectLimit = 10;
const redirectStatuses = [301, 302, 303, 307, 308];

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

/**
 * The first response that is no redirect.
 *
 * @param send makes one request, with the headers for its URL
 * @param targetOf throws for a redirect that is not followed
 */
export async function followRedirects(
  first: URL,
  send: (url: URL) => Promise<StreamedResponse>,
  targetOf = redirectTarget,
): Promise<StreamedResponse> {
  let url = first;
  for (let count = 0; count <= redirectLimit; count += 1) {
    const response = await send(url);
    const location = response.headers.get("location");
    if (!redirectStatuses.includes(response.status) || location === null) return response;
    response.cancel();
    url = targetOf(url, location);
  }
  throw new Error(`it redirects more than ${redirectLimit} times`);
}
