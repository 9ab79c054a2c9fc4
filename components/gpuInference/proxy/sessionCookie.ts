import { block, directive, type Directive } from "./nginxDocument";

/** Session cookie of oauth2-proxy. */
export const sessionCookie = {
  /** With this prefix, a browser lets no other host of the domain set it. */
  name: "__Host-models",
  /** A session expires after this time without a request. */
  expireHours: 12,
  /**
   * Interval for refreshing the session at the identity provider. Users who are removed there lose
   * access.
   */
  refreshMinutes: 5,
} as const;

/** oauth2-proxy splits a session above 4 kB into numbered cookies. */
const parts = ["", "_0", "_1", "_2"].map((suffix) => ({
  cookie: `${sessionCookie.name}${suffix}`,
  reader: `refreshed${suffix}`,
  value: `$session_cookie${suffix}`,
  header: `$session_cookie_header${suffix}`,
}));

/** The njs script that reads a refreshed session: the name of an nginx variable cannot have the cookie's hyphen. */
export const sessionScript = {
  name: "sessions.js",
  text: `const reader = (start) => (request) => {
  const header = (request.headersOut['Set-Cookie'] || []).find((one) => one.startsWith(start));
  return header ? header.slice(start.length).split(';')[0] : '';
};
export default { ${parts.map(({ reader, cookie }) => `${reader}: reader('${cookie}=')`).join(", ")} };
`,
} as const;

/** nginx finds the script beside its configuration file. */
export const sessionReaders: readonly Directive[] = [
  directive("js_import", "sessions", "from", sessionScript.name),
  ...parts.map(({ reader }) => directive("js_set", `$${reader}`, `sessions.${reader}`)),
];

/** Buffers for requests and responses with all cookies of a session. */
export const sessionBuffers: readonly Directive[] = [
  directive("proxy_buffer_size", "16k"),
  directive("proxy_buffers", "8", "16k"),
  directive("large_client_header_buffers", "4", "16k"),
];

const attributes = `Path=/; Max-Age=${String(sessionCookie.expireHours * 3_600)}; HttpOnly; Secure; SameSite=Lax`;

/** `Set-Cookie` header for each cookie of a refreshed session. nginx omits empty headers. */
export const sessionCookieHeaders: readonly Directive[] = parts.map(({ cookie, value, header }) =>
  block(
    ["map", value, header],
    [directive("", ""), directive("default", `${cookie}=${value}; ${attributes}`)],
  ),
);

/**
 * Sends a refreshed session to the client. nginx drops the cookies of an `auth_request`, and
 * `$upstream_http_set_cookie` joins several cookies into one invalid header.
 */
export const passSessionCookies: readonly Directive[] = parts.flatMap(
  ({ reader, value, header }) => [
    directive("auth_request_set", value, `$${reader}`),
    directive("add_header", "Set-Cookie", header, "always"),
  ],
);
