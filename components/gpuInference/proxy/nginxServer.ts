import { errorBody, type ProxyError, proxyErrors } from "./errors";
import { clientIdPattern, keyDirectories } from "./keyScript";
import { block, directive, type Directive } from "./nginxDocument";
import { checkPrompt, promptLocations } from "./promptScript";
import { healthPaths, type Route, routes } from "./routes";
import type { ClientLimits } from "./settings";

/** nginx variables for CORS: the origin if it is allowed, and whether the request is its preflight. */
export const originVariables = { allowed: "allowed_origin", isPreflight: "is_preflight" } as const;

export interface ServerSettings {
  readonly listen: string;
  readonly limits: ClientLimits;
  readonly origins: readonly string[];
}

/**
 * Location of an error response. Named locations keep the path of the request for the log. nginx cannot
 * use them for 400 and 414, because these requests have no path.
 */
const errorLocationName = ({ status }: ProxyError): string =>
  [400, 414].includes(status) ? `/errors/${String(status)}` : `@error_${String(status)}`;

/** CORS headers of responses. nginx omits headers without a value. */
const corsHeaders = (origins: readonly string[]): readonly Directive[] =>
  origins.length === 0
    ? []
    : [
        directive(
          "add_header",
          "Access-Control-Allow-Origin",
          `$${originVariables.allowed}`,
          "always",
        ),
        directive("add_header", "Vary", "Origin", "always"),
      ];

function errorLocation(error: ProxyError, origins: readonly string[]): Directive {
  const headers = Object.entries(error.headers ?? {});
  const name = errorLocationName(error);
  const isPath = name.startsWith("/");
  return block(
    ["location", ...(isPath ? ["="] : []), name],
    [
      ...(isPath ? [directive("internal")] : []),
      ...corsHeaders(origins),
      ...headers.map(([name, value]) => directive("add_header", name, value, "always")),
      directive("default_type", "application/json"),
      directive("return", String(error.status), errorBody(error)),
    ],
  );
}

/** Error responses in the format of the OpenAI API. */
export const errorPages = (origins: readonly string[]): readonly Directive[] => [
  ...proxyErrors.map((error) =>
    directive(
      "error_page",
      ...[error.status, ...(error.nginxStatuses ?? [])].map(String),
      `=${String(error.status)}`,
      errorLocationName(error),
    ),
  ),
  ...proxyErrors.map((error) => errorLocation(error, origins)),
];

/** The parentheses of an `if` condition are part of its first and last word. */
const rejectUnless = (variable: string, pattern: string, status: number): Directive =>
  block(["if", `($${variable}`, "!~", `${pattern})`], [directive("return", String(status))]);

const requireClient = rejectUnless("client", clientIdPattern, 401);
const requireAdmin = rejectUnless("client", `^${keyDirectories.admin}/`, 403);
const requireMethod = (methods: readonly string[]): Directive =>
  rejectUnless("request_method", `^(${methods.join("|")})$`, 405);

/** Answers CORS preflight requests, which browsers send without an API key. */
export const preflight = (
  methods: readonly string[],
  origins: readonly string[],
): readonly Directive[] =>
  origins.length === 0
    ? []
    : [
        block(
          ["if", `($${originVariables.isPreflight})`],
          [
            ...corsHeaders(origins),
            directive("add_header", "Access-Control-Allow-Methods", methods.join(", ")),
            directive(
              ...(["add_header", "Access-Control-Allow-Headers"] as const),
              "$http_access_control_request_headers",
            ),
            directive("return", "204"),
          ],
        ),
      ];

/**
 * Location of a route. It forwards the normalized path, not the one that the client sent, so the model
 * server cannot interpret the path differently.
 */
function location(route: Route, { limits, origins }: ServerSettings): Directive {
  const { path, rest, methods, role, isUpload, cutsPrompts } = route;
  const target = `http://model_server${path}${rest === undefined ? "" : "$rest"}`;
  const head: readonly string[] =
    rest === undefined ? ["=", path] : ["~", `^${path}(?<rest>${rest})$`];
  return block(
    ["location", ...head],
    [
      ...(role === "client" ? preflight(methods, origins) : []),
      requireClient,
      ...(role === "admin" ? [requireAdmin] : []),
      requireMethod(methods),
      ...corsHeaders(origins),
      directive("limit_req", "zone=rate", `burst=${String(limits.burst)}`, "nodelay"),
      directive("limit_conn", "concurrent", String(limits.concurrent)),
      ...(isUpload
        ? [directive("client_max_body_size", "0"), directive("proxy_request_buffering", "off")]
        : []),
      ...(cutsPrompts ? checkPrompt : [directive("proxy_pass", target)]),
    ],
  );
}

/** CORS headers of the model server, which the proxy removes. */
const modelServerCorsHeaders = [
  ...["Origin", "Methods", "Headers", "Credentials"].map((last) => `Access-Control-Allow-${last}`),
  "Access-Control-Max-Age",
];

/** The server with all routes. It checks roles and limits of clients. */
export const modelsServer = (settings: ServerSettings): Directive =>
  block(
    ["server"],
    [
      directive("listen", settings.listen),
      directive("server_name", "_"),
      // Evaluated once for each request, so authorization, limits and log use the same client.
      directive("set", "$client", "$client_id"),
      // No route uses a query string, and some clients send API keys in it.
      directive("set", "$args", ""),
      ...modelServerCorsHeaders.map((name) => directive("proxy_hide_header", name)),
      ...routes.map((route) => location(route, settings)),
      ...promptLocations(corsHeaders(settings.origins)),
      block(
        ["location", "=", healthPaths.alive],
        [
          directive("access_log", "off"),
          directive("default_type", "text/plain"),
          directive("return", "200", "alive"),
        ],
      ),
      block(
        ["location", "=", healthPaths.ready],
        [
          directive("access_log", "off"),
          requireMethod(["GET", "HEAD"]),
          // nginx buffers request bodies on disk, and this path has no authentication.
          directive("client_max_body_size", "1k"),
          directive("proxy_read_timeout", "5s"),
          directive("proxy_pass", "http://model_server/"),
        ],
      ),
      block(["location", "/"], [requireClient, directive("return", "404")]),
      ...errorPages(settings.origins),
    ],
  );
