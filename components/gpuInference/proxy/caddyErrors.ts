import type { CaddyRoute, Handler } from "./caddyDocument";
import { errorBody, type ProxyError, proxyErrors } from "./errors";

const corsHeaders: Handler = {
  handler: "headers",
  response: {
    deferred: true,
    set: { "Access-Control-Allow-Origin": ["{http.request.header.Origin}"], Vary: ["Origin"] },
  },
};

const originMatcher = (origins: readonly string[]) => ({ header: { Origin: origins } });

/** Adds CORS headers to responses for the allowed origins. */
export const corsRoutes = (origins: readonly string[]): readonly CaddyRoute[] =>
  origins.length === 0 ? [] : [{ match: [originMatcher(origins)], handle: [corsHeaders] }];

/** Answers CORS preflight requests, which browsers send without an API key. */
export const preflightRoutes = (origins: readonly string[]): readonly CaddyRoute[] =>
  origins.length === 0
    ? []
    : [
        {
          match: [{ method: ["OPTIONS"], ...originMatcher(origins) }],
          handle: [
            {
              handler: "static_response",
              status_code: 204,
              headers: {
                "Access-Control-Allow-Methods": ["GET, POST"],
                "Access-Control-Allow-Headers": [
                  "{http.request.header.Access-Control-Request-Headers}",
                ],
              },
            },
          ],
        },
      ];

const errorRoute = (error: ProxyError): CaddyRoute => ({
  terminal: true,
  handle: [
    {
      handler: "static_response",
      status_code: error.status,
      headers: {
        "Content-Type": ["application/json"],
        ...Object.fromEntries(
          Object.entries(error.headers ?? {}).map(([name, value]) => [name, [value]]),
        ),
      },
      body: errorBody(error),
    },
  ],
});

/** Error responses in the format of the OpenAI API. Statuses that are not in `proxyErrors` become 500. */
export const errorRoutes = (origins: readonly string[]): readonly CaddyRoute[] => [
  ...corsRoutes(origins),
  ...proxyErrors.map((error) => ({
    match: [{ expression: `{http.error.status_code} == ${String(error.status)}` }],
    ...errorRoute(error),
  })),
  ...proxyErrors.filter(({ status }) => status === 500).map(errorRoute),
];
