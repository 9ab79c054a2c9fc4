export interface Request {
  readonly method: string;
  readonly url: URL;
  /** The header, or an empty text. */
  readonly authorization: string;
  readonly body: string;
}

export interface Reply {
  readonly status: number;
  /** Proxmox VE puts its error message after the status code. */
  readonly phrase?: string;
  /** A text is sent as it is, anything else as JSON. */
  readonly body: unknown;
}

/** Handlers by method and path, such as `GET servers/*`. A handler gets the segment at each `*`. */
export type Routes<Call> = Readonly<Record<string, (call: Call, ...segments: string[]) => unknown>>;

/** The handler of a path, with its segments; undefined if the path is not simulated. */
export function route<Call>(
  routes: Routes<Call>,
  method: string,
  path: string,
): ((call: Call) => unknown) | undefined {
  for (const [pattern, handler] of Object.entries(routes)) {
    const match = new RegExp(`^${pattern.replaceAll("*", "([^/]+)")}/?$`).exec(`${method} ${path}`);
    if (match !== null) return (call) => handler(call, ...match.slice(1).map(decodeURIComponent));
  }
  return undefined;
}

/** The HTTP status for a path without a handler. */
export const notSimulated = 501;
