import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { sessionCookie } from "../../../../components/gpuInference/proxy/sessionCookie";
import { ask, type Call, type Headers, host, ports } from "./client";
import type { ProxyDrill } from "./proxyDrill";
import { bearer, keys } from "./stage";

/** What the stub of oauth2-proxy answers for a token. */
const people: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "Bearer alice": { "X-Auth-Request-User": "alice@example.org", "X-Auth-Request-Groups": "staff" },
  "Bearer olga": { "X-Auth-Request-User": "olga@example.org", "X-Auth-Request-Groups": "a,admins" },
  "Bearer strange": { "X-Auth-Request-User": 'a"b c' },
};

/** A session with large tokens, which oauth2-proxy splits into cookies of 4 kB. */
const sessionOf = (letter: string): readonly string[] =>
  [0, 1, 2].map((part) => `${sessionCookie.name}_${part}=${letter.repeat(3_900)}`);
const [session, refreshed] = [sessionOf("a"), sessionOf("b")];
const setCookies = (cookies: readonly string[]): string[] =>
  cookies.map((cookie) => `${cookie}; Path=/; Max-Age=43200; HttpOnly; Secure; SameSite=Lax`);

/** A stub of oauth2-proxy that refreshes a session with each request. */
async function oauth2Proxy(): Promise<Server> {
  const server = createServer(({ url, headers: { authorization = "", cookie } }, response) => {
    const hasSession = cookie === session.join("; ");
    const person = people[hasSession ? "Bearer alice" : authorization];
    if (hasSession) response.setHeader("Set-Cookie", setCookies(refreshed));
    if (url === "/oauth2/auth") response.writeHead(person ? 202 : 401, person);
    if (url === "/oauth2/callback") response.writeHead(302, { "Set-Cookie": setCookies(session) });
    response.end();
  }).listen(ports.oauth2Proxy, host);
  await once(server, "listening");
  return server;
}

const models = (headers: Headers): Call => ({ path: "/v1/models", headers });
const pull = (headers: Headers, path = "/api/pull"): Call => ({
  method: "POST",
  path,
  headers,
  body: "{}",
});
const [alice, olga] = [bearer("alice"), bearer("olga")];
const spoofed = { "X-Session-User": "olga@example.org", "X-Session-Groups": "admins" };

const cases: readonly (readonly [name: string, call: Call, expected: string])[] = [
  ["no session", models({}), "401"],
  ["an API key", models(bearer(keys.alice)), "401"],
  ["headers that name a user", models(spoofed), "401"],
  ["user name with characters that are not allowed", models(bearer("strange")), "401"],
  ["user", models(alice), "200 GET /v1/models"],
  ["user, administrators' path", pull(alice), "403"],
  ["user, another spelling of the path", pull(alice, "//api/%70ull"), "403"],
  ["user with headers that name a group", pull({ ...alice, ...spoofed }), "403"],
  ["member of the administrators' group", pull(olga), "200 POST /api/pull"],
  [
    "user, a prompt that is checked",
    { ...pull(alice, "/api/generate"), body: JSON.stringify({ prompt: "word ".repeat(100) }) },
    "200 POST /api/chat POST /api/chat POST /api/generate",
  ],
  ["user, unknown path", { path: "/v2", headers: alice }, "404"],
  ["health", { path: "/readyz" }, "200 GET /"],
  ["login page", { path: "/oauth2/sign_in" }, "200"],
];

export const sessions: ProxyDrill = {
  name: "sessions",
  description: "oauth2-proxy authenticates clients, and its groups select the administrators",
  options: { usesSessions: true, limits: { requestsPerMinute: 1, burst: 9, concurrent: 100 } },
  run: async (context) => {
    const { stage } = context;
    const server = await oauth2Proxy();
    await context.step("authorization", async () => {
      for (const [name, call, expected] of cases) {
        context.check(name, await stage.send(call), expected);
      }
    });
    await context.step("a session with large tokens", async () => {
      const login = await ask({ path: "/oauth2/callback" });
      context.check("cookies of the login", login.headers["set-cookie"], setCookies(session));
      const reply = await ask(models({ Cookie: session.join("; ") }));
      context.check("status of a request", reply.status, 200);
      context.check("refreshed cookies", reply.headers["set-cookie"], setCookies(refreshed));
    });
    await context.step("limits of a user", async () => {
      const statuses = [];
      for (let index = 0; index < 10; index++) statuses.push(await stage.send(models(alice)));
      context.check("above the limit", statuses.includes("429"), true);
      context.check("another user", await stage.send(models(olga)), "200 GET /v1/models");
      await context.eventually("the log names users", true, () =>
        stage.log.includes("admins/olga@example.org"),
      );
    });
    await context.step("oauth2-proxy is down", async () => {
      server.close().closeAllConnections();
      context.check("user", await stage.send(models(olga)), "500");
      context.check("health of the proxy", await stage.send({ path: "/healthz" }), "200");
    });
  },
};
