/** A handler in the JSON configuration of Caddy. */
export type Handler = Readonly<Record<string, unknown>> & { readonly handler: string };
/** Runs the handlers for matching requests, or for all requests without `match`. */
export interface CaddyRoute {
  readonly match?: readonly Readonly<Record<string, unknown>>[];
  readonly handle: readonly Handler[];
  readonly terminal?: true;
}

/** A duration in Caddy's format. */
export const seconds = (count: number): string => `${String(count)}s`;

/** Responds with one of `proxyErrors`. */
export const reject = (status: number): Handler => ({ handler: "error", status_code: status });
