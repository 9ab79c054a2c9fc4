import { once } from "node:events";
import { createServer } from "node:https";
import { type AddressInfo, connect } from "node:net";
import type { Finding } from "../../cli/health/checks/check";
import { referralProblem } from "../../cli/health/verify/checks/delegation";
import { pendingReason } from "../../cli/health/verify/checks/https";
import { discoveryVerdict, loginsOf } from "../../cli/health/verify/checks/login";
import { parseResponse, tcpQuery } from "../../cli/health/verify/dnsMessage";
import { hostnamesOf } from "../../cli/health/verify/hostnames";
import { httpsVerdict, type Observation } from "../../cli/health/verify/httpsVerdict";
import { type ServedCertificate, type Visit, visit } from "../../cli/health/verify/visit";
import { loginFor } from "../../platform/features/login/requests";
import { loginSchema } from "../../platform/features/login/schema";
import { settingsWith } from "../../platform/features/monitoring/tests/stack";
import { selfSigned } from "../../simulation/certificates";
import { exampleInput } from "../support/examples";
import { hangSeconds } from "../support/hang";

/* The judgements of `hybrid verify` about tunnels, zones, host names and the login. Its drill has the real servers. */

const name = "www.example.org";
const app = (label: string, more: object = {}) => ({
  name: label,
  image: "ghcr.io/me/app:1.0",
  site: "home",
  port: 8080,
  hostname: `${label}.example.org`,
  ...more,
});
const home = settingsWith({ ...exampleInput("home"), dns: {}, apps: [app("www")] });
const proxied = {
  ...home,
  gateway: { ...home.gateway, hostnames: ["*.example.org"], proxy: { hops: 1, tls: false } },
};
const lineOf = (finding?: Finding): string =>
  [finding?.outcome, finding?.seen, finding?.fix].join(": ");
const certificate = (
  fault?: ServedCertificate["fault"],
  fingerprint = "own",
): ServedCertificate => ({ fault, fingerprint, description: "a certificate" });
const answered = (status: number, body = ""): Visit => ({
  certificate: certificate(),
  response: { status, body, location: "" },
  isFromPod: true,
});
const unmarked = (status: number, body = ""): Visit => ({
  ...answered(status, body),
  isFromPod: false,
});

describe("a referral", () => {
  const question = tcpQuery("Example.org", "NS").subarray(2);
  const referral = (...records: readonly string[]) => {
    const message = Buffer.concat([
      question,
      Buffer.from(records.join("").replaceAll(" ", ""), "hex"),
    ]);
    // The number of records in the authority section.
    message.writeUInt16BE(records.length, 8);
    return parseResponse(message);
  };
  const ns = "c00c 0002 0001 0000003c 0006 036e7331c00c";
  const glue = (last: string): string => `c029 0001 0001 0000003c 0004 c00002${last}`;
  const servers = [{ host: "ns1.example.org", node: "a", address: "192.0.2.1" }];

  it.each([
    [[ns, glue("01")], undefined],
    [[], "org delegates it to no name server"],
    [[ns], "the glue record of ns1.example.org must be 192.0.2.1, got none"],
    [[ns, glue("09")], "the glue record of ns1.example.org must be 192.0.2.1, got 192.0.2.9"],
  ])("with the records %j has the problem: %s", (records, seen) => {
    expect(referralProblem("example.org", "org", referral(...records), servers)?.seen).toBe(seen);
  });

  it("is refused if a name refers to itself", () => {
    expect(() => referral("c01d")).toThrow("bad pointer");
  });
});

describe("the host names", () => {
  const route = (...hostnames: readonly string[]) => ({
    spec: { parentRefs: [{ name: "shared" }], hostnames },
  });

  it("get a request only if they are deployed and never sleep; a route without a listener is ignored", () => {
    const apps = [app("www"), app("new"), app("nap", { scaleToZero: true })];
    const settings = settingsWith({ ...exampleInput("home"), apps, serverless: {} });
    const gateway = { spec: { listeners: [{ hostname: "*.example.org" }] } };
    const routes = [route(name, "nap.example.org", "flux.example.org", "example.net")];
    expect(hostnamesOf(settings, gateway, routes).map((one) => `${one.name} ${one.test}`)).toEqual([
      "*.example.org listener",
      "flux.example.org handshake",
      "nap.example.org handshake",
      "new.example.org undeployed",
      "www.example.org request",
    ]);
  });

  it("have no wildcard where a proxy terminates TLS", () => {
    expect(hostnamesOf(proxied, undefined, [route(name)])).toMatchObject([{ name }]);
  });

  const silent = { visit: { error: "timeout" } };
  const router = { address: "203.0.113.1", atEntry: certificate() };
  it.each<[string, Partial<Observation>, RegExp, typeof home?]>([
    ["a login page", { visit: answered(401) }, /^ok/],
    ["the application's 404", { visit: answered(404) }, /^ok/],
    ["the application's 426", { visit: answered(426) }, /^ok/],
    ["a 404 through the home proxy", { visit: unmarked(404), isHomeOnly: true }, /^ok/],
    ["the Gateway's 404", { visit: unmarked(404) }, /^problem.*Gateway itself.*not loaded/],
    ["the Gateway's 400", { ...router, visit: unmarked(400) }, /^problem.*Envoy refuses/],
    ["HTTP/1.0", { ...router, visit: unmarked(426) }, /^problem.*proxy_http_version/, proxied],
    ["a forwarded 404", { ...router, visit: unmarked(404) }, /^problem.*port 80/, proxied],
    [
      "a forwarded 403",
      { ...router, visit: unmarked(403, "Access denied\r\n") },
      /^problem/,
      proxied,
    ],
    ["an error page", { ...router, visit: unmarked(404, "<html>") }, /^unknown.*hides/, proxied],
    ["a removed header", { ...router, visit: unmarked(200) }, /^ok.*hides who/, proxied],
    ["a router that forwards", router, /^ok/],
    ["a router without loopback", { ...router, ...silent }, /^problem.*NAT loopback/],
    [
      "the router's own page",
      { ...router, visit: { certificate: certificate("name") } },
      /^problem.*NAT loopback/,
    ],
    ["a former server", { ...router, atEntry: certificate(undefined, "other") }, /^unknown/],
    [
      "no record",
      { address: undefined, pending: "is not issued: no such host" },
      /^problem.*point it to 192.0.2.1/,
    ],
    [
      "an expired certificate",
      { visit: { certificate: certificate("dates") } },
      /^problem.*renewed/,
    ],
    [
      "a staging certificate",
      { visit: { certificate: certificate("staging") } },
      /^unknown.*production/,
      { ...home, certificates: { ...home.certificates, environment: "staging" } },
    ],
    [
      "a staging certificate, with the default environment",
      { visit: { certificate: certificate("staging") } },
      /^problem.*earlier authority/,
    ],
    [
      "no response",
      { visit: { certificate: certificate(), error: "timeout" } },
      /^problem.*--namespace www/,
    ],
    ["a proxy without its upstream", { visit: answered(502) }, /^problem.*your proxy/, proxied],
    ["a silent home proxy, in the LAN", { ...silent, isHomeOnly: true }, /^problem.*home proxy/],
    [
      "a silent home proxy, from elsewhere",
      { ...silent, isHomeOnly: true, isInLan: false },
      /^unknown.*in the LAN/,
    ],
  ])("are judged with %s", (...[, seen, expected, settings = home]) => {
    const healthy = {
      name,
      test: "request",
      address: "192.0.2.1",
      entries: ["192.0.2.1"],
      visit: answered(200),
      isHomeOnly: false,
      isInLan: true,
    } as const;
    expect(lineOf(httpsVerdict({ ...healthy, ...seen }, settings))).toMatch(expected);
  });

  it("wait for the challenge of their wildcard, unless they have their own certificate", () => {
    const metadata = { namespace: "gateway" };
    const wildcard = { metadata, spec: { dnsNames: ["*.example.org"] } };
    const own = {
      metadata,
      spec: { dnsNames: [name] },
      status: { conditions: [{ type: "Ready", status: "True" }] },
    };
    const challenges = [
      { metadata, spec: { dnsName: "example.org" }, status: { reason: "i/o timeout" } },
    ];
    const hostname = { name, isHomeOnly: false };
    expect(pendingReason(hostname, [wildcard], challenges)).toBe("is not issued: i/o timeout");
    expect(pendingReason(hostname, [wildcard, own], challenges)).toBeUndefined();
  });

  it("report a certificate that is ready, and whose renewal fails", () => {
    const conditions = [
      { type: "Ready", status: "True" },
      { type: "Issuing", message: "the order is invalid" },
    ];
    const status = { renewalTime: "2020-01-01T00:00:00Z", conditions };
    const own = { metadata: { namespace: "gateway" }, spec: { dnsNames: [name] }, status };
    expect(pendingReason({ name, isHomeOnly: false }, [own], [])).toBe(
      "is not renewed: the order is invalid",
    );
  });
});

it.each([
  { fault: undefined, isTrusted: true },
  { fault: "untrusted" },
  { fault: "staging", subject: "CN=(STAGING) R1" },
  { fault: "name", subject: "CN=(STAGING) R1", names: ["other.example.org"] },
  { fault: "dates", subject: "CN=(STAGING) R1", now: Date.UTC(2020) },
])("finds the fault $fault in the certificate of a server", async (one) => {
  const { fault, isTrusted = false, subject = "CN=own", names = [name], now = Date.now() } = one;
  const clock = jest.spyOn(Date, "now").mockReturnValue(now);
  const { certificatePem: cert, privateKeyPem: key } = await selfSigned({ subject, names });
  clock.mockRestore();
  const server = createServer({ cert, key }, ({ headers }, response) => response.end(headers.host));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const connection = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const visited = await visit(connection, new URL(`https://${name}/`), {
    roots: isTrusted ? [cert] : undefined,
    sendsRequest: true,
    timeoutSeconds: hangSeconds,
    interruption: new AbortController().signal,
  });
  server.close();
  expect(visited).toMatchObject({ certificate: { fault }, response: { status: 200, body: name } });
});

describe("the login", () => {
  const issuer = "https://id.example.org/realms/home";
  const login = loginFor(loginSchema.parse({ provider: { issuer } }), "vault");
  const stating = (text: string): Visit => answered(200, JSON.stringify({ issuer: text }));

  it.each([
    ["its issuer", stating(issuer), /^ok/],
    ["a final slash", stating(`${issuer}/`), /^problem.*login.provider.issuer/],
    ["http", stating(issuer.replace("https", "http")), /^problem.*X-Forwarded-Proto/],
    ["a web page", answered(200, "<html>"), /^problem.*no discovery document/],
    [
      "an unknown root",
      { ...stating(issuer), certificate: certificate("untrusted") },
      /^problem.*provider.ca/,
    ],
  ])("is judged with %s", (_, visited, expected) => {
    expect(lineOf(discoveryVerdict("a", login, visited))).toMatch(expected);
  });

  it("lacks a client only if the 404 is Authentik's", () => {
    const own = { ...login, isOwn: true };
    expect(lineOf(discoveryVerdict("a", own, answered(404)))).toMatch("lacks the client");
    expect(lineOf(discoveryVerdict("a", own, unmarked(404)))).toMatch("the Gateway or a proxy");
  });

  it("has the clients of the core, of features and of applications", () => {
    const settings = settingsWith({
      ...exampleInput("home"),
      apps: [app("www", { login: "proxy" })],
      login: { hostname: "login.example.org" },
      monitoring: { hostname: "grafana.example.org" },
    });
    expect(loginsOf(settings).map(({ clientId }) => clientId)).toEqual(
      expect.arrayContaining(["kubectl", "grafana", "app-www"]),
    );
  });
});
