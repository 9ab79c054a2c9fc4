import { keyDirectories } from "./keyScript";
import { block, directive, type Directive } from "./nginxDocument";
import { errorPages, preflight } from "./nginxServer";
import { healthPaths } from "./routes";
import {
  passSessionCookies,
  sessionBuffers,
  sessionCookieHeaders,
  sessionReaders,
} from "./sessionCookie";

/** How nginx authenticates clients: by API keys, or by sessions of oauth2-proxy. */
export type Authentication =
  | {
      readonly by: "keys";
      /** Directory that contains `script`. */
      readonly scriptDirectory: string;
      /** File name of the `keyScript`. */
      readonly script: string;
    }
  | {
      readonly by: "sessions";
      /** Address and port of oauth2-proxy. */
      readonly oauth2Proxy: string;
      /** Group of the administrators. */
      readonly adminGroup: string;
      /** Unix socket of the internal server. Other processes must not have access to it. */
      readonly socket: string;
    };

type SessionAuthentication = Extract<Authentication, { readonly by: "sessions" }>;

const escapeRegExp = (text: string): string => text.replaceAll(/[^\w ]/gu, String.raw`\$&`);

/** Headers from the public to the internal server. The public server replaces those of the client. */
const sessionHeaders = { user: "X-Session-User", groups: "X-Session-Groups" } as const;
const variableOf = (header: string): string => `$http_${header.toLowerCase().replaceAll("-", "_")}`;

/** Defines `$client_id`: `clients/<name>`, `admins/<name>`, or empty for unauthenticated clients. */
export function clientIdVariable(authentication: Authentication): readonly Directive[] {
  if (authentication.by === "keys") {
    return [
      directive("js_path", authentication.scriptDirectory),
      directive("js_import", "keys", "from", authentication.script),
      directive("js_set", "$client_id", "keys.clientId"),
    ];
  }
  return [
    block(
      ["map", variableOf(sessionHeaders.groups), "$role"],
      [
        directive("default", keyDirectories.client),
        directive(`~(^|,)${escapeRegExp(authentication.adminGroup)}(,|$)`, keyDirectories.admin),
      ],
    ),
    block(
      ["map", variableOf(sessionHeaders.user), "$client_id"],
      [
        directive("default", ""),
        directive("~^[A-Za-z0-9@._|:+-]+$", `$role/${variableOf(sessionHeaders.user)}`),
      ],
    ),
    ...sessionReaders,
    ...sessionCookieHeaders,
  ];
}

const oauth2Path = "/oauth2";
/** Upstream name of the internal server. */
const internalServer = "models";

/**
 * The public server for session authentication. oauth2-proxy authenticates each request, then the
 * internal server handles it. The internal server applies the limits, because nginx checks limits before
 * `auth_request`.
 */
export function sessionServers(
  { oauth2Proxy, socket }: SessionAuthentication,
  { listen, origins }: { readonly listen: string; readonly origins: readonly string[] },
): readonly Directive[] {
  const passToInternalServer = directive("proxy_pass", `http://${internalServer}`);
  const oauth2ProxyHeaders = [
    directive("proxy_pass_request_headers", "on"),
    directive("proxy_set_header", "Host", "$host"),
    directive("proxy_set_header", "X-Real-IP", "$remote_addr"),
    directive("proxy_set_header", "X-Forwarded-Proto", "https"),
    directive("proxy_set_header", "X-Forwarded-Uri", "$request_uri"),
  ];
  const server = block(
    ["server"],
    [
      directive("listen", listen),
      directive("server_name", "_"),
      directive("access_log", "off"),
      directive("client_max_body_size", "0"),
      directive("proxy_request_buffering", "off"),
      ...sessionBuffers,
      block(
        ["location", "=", `${oauth2Path}/auth`],
        [
          directive("internal"),
          ...oauth2ProxyHeaders,
          directive("proxy_set_header", "Content-Length", ""),
          directive("proxy_pass_request_body", "off"),
          directive("proxy_pass", `http://${oauth2Proxy}`),
        ],
      ),
      block(
        ["location", `${oauth2Path}/`],
        [...oauth2ProxyHeaders, directive("proxy_pass", `http://${oauth2Proxy}`)],
      ),
      ...Object.values(healthPaths).map((path) =>
        block(["location", "=", path], [passToInternalServer]),
      ),
      block(
        ["location", "/"],
        [
          ...preflight(["GET", "POST"], origins),
          directive("auth_request", `${oauth2Path}/auth`),
          directive("auth_request_set", "$session_user", "$upstream_http_x_auth_request_user"),
          directive("auth_request_set", "$session_groups", "$upstream_http_x_auth_request_groups"),
          ...passSessionCookies,
          directive("proxy_set_header", "Host", "localhost"),
          directive("proxy_set_header", "Connection", ""),
          directive("proxy_set_header", "Content-Type", "$content_type"),
          directive("proxy_set_header", "Content-Encoding", "$http_content_encoding"),
          directive("proxy_set_header", "Accept", "$http_accept"),
          directive("proxy_set_header", "Origin", "$http_origin"),
          directive("proxy_set_header", sessionHeaders.user, "$session_user"),
          directive("proxy_set_header", sessionHeaders.groups, "$session_groups"),
          passToInternalServer,
        ],
      ),
      ...errorPages(origins),
    ],
  );
  return [block(["upstream", internalServer], [directive("server", `unix:${socket}`)]), server];
}
