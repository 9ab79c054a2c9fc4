import type { Json, JsonObject } from "../../base/json";
import { visitorFilters } from "../../config/names/visitorHeaders";

/* One table for the admission of tenants, the policy pack, and the real Envoy in the drill `gateway`. */

export interface RouteCase {
  readonly spec: JsonObject;
  /** "later": once the Service `web` is gone. */
  readonly envoy: "loads" | "rejects" | "later";
  readonly pack: "accepts" | "advises" | "stops";
  /** A part of the message with which admission refuses it for a tenant. */
  readonly refusal?: string;
}

export const caseHostname = "www.alice.example.org";
export const caseServices = ["web", "next", "last"] as const;

const times = <T>(length: number, value: T): T[] => Array.from({ length }, () => value);

export const weighted = (...weights: readonly number[]): JsonObject => ({
  backendRefs: weights.map((weight, at) => ({
    name: caseServices[at % 3] ?? "",
    port: 80,
    weight,
  })),
});
const spec = (rule: JsonObject, names = 1): JsonObject => ({
  hostnames: times(names, caseHostname),
  rules: [{ ...weighted(1), ...rule }],
});
const matches = (count: number, value = "/a", type = "PathPrefix"): JsonObject => ({
  matches: times(count, { path: { type, value } }),
});
const filter = (type: string, field: string, value: Json, rule: JsonObject = {}): JsonObject =>
  spec({ filters: [{ type, [field]: value }], ...rule });
const request = (value: Json, rule?: JsonObject): JsonObject =>
  filter("RequestHeaderModifier", "requestHeaderModifier", value, rule);
const header = (value: string, name = "X-A"): JsonObject => request({ set: [{ name, value }] });
const prefix = (replacePrefixMatch: string, of = "/"): JsonObject =>
  filter(
    "URLRewrite",
    "urlRewrite",
    { path: { type: "ReplacePrefixMatch", replacePrefixMatch } },
    matches(1, of),
  );
const expression = (value: string): JsonObject => spec(matches(1, value, "RegularExpression"));
const origin = (length: number): JsonObject =>
  filter("CORS", "cors", { allowOrigins: ["https://*.".padEnd(length, "a")] });

const row =
  (envoy: RouteCase["envoy"], pack: RouteCase["pack"]) =>
  (one: JsonObject, refusal?: string): RouteCase => ({
    spec: one,
    envoy,
    pack,
    ...(refusal !== undefined && { refusal }),
  });
const safe = row("loads", "accepts");
const fatal = row("rejects", "stops");
const risky = row("loads", "advises");
/** The pack has neither Envoy's variables nor the compiler of RE2. */
const undecided = row("rejects", "advises");

const weight = "expected a weight from 1 to 1000";
const text = "without a percent sign";
const noExpression = "no RegularExpression";

export const routeCases: Readonly<Record<string, RouteCase>> = {
  "a canary": safe(spec(weighted(1_000, 1))),
  "two paused backends": fatal(spec(weighted(0, 0)), weight),
  "two paused backends beside a third": row("later", "advises")(spec(weighted(1, 0, 0)), weight),
  "one paused backend": risky(spec(weighted(0)), weight),
  "a paused backend of a repeated host name": fatal(spec(weighted(0), 2), weight),
  "a paused backend of a repeated match": fatal(spec({ ...weighted(0), ...matches(2) }), weight),
  "a large weight": risky(spec(weighted(1_001, 1)), weight),
  "weights whose sum overflows": fatal(
    spec({ ...weighted(...times(16, 1_000_000)), ...matches(17) }, 16),
    weight,
  ),
  "a long header for many matches": safe(
    request({ set: [{ name: "X-A", value: "a".repeat(4_096) }] }, matches(13)),
    "at most 50000 bytes",
  ),
  "the filters of our own routes": safe(spec({ filters: visitorFilters() })),
  "a percent sign": fatal(header("5% more"), text),
  "a percent sign at the end": fatal(header("100%"), text),
  "an encoded URL": fatal(header("/%C3%A4"), text),
  "a doubled percent sign": safe(header("100%%"), text),
  "a variable": risky(header("%REQ(x-b)%"), text),
  "an unknown variable": undecided(header("%NOTHING%"), text),
  "a header of two lines": fatal(header("a\nb"), text),
  "a changed host": fatal(header("a", "host"), "filters:"),
  "a removed host": fatal(request({ remove: ["Host"] }), "filters:"),
  "a removed pseudo-header": fatal(request({ remove: [":path"] }), "filters:"),
  "a removed header without a name": fatal(request({ remove: [""] }), "filters:"),
  "a path of two lines": fatal(prefix("/a\nb"), text),
  "a path with a backslash": safe(prefix(String.raw`/\9\a`)),
  "a long prefix that is removed": safe(prefix("/", "/a.b".repeat(256))),
  "a small expression": safe(expression("^[^:]+(:[0-9]+)?$"), noExpression),
  "an expression with a long literal start": safe(
    expression(`^${"/a".repeat(80)}.*`),
    noExpression,
  ),
  "an expression near the limit": risky(expression("/[a-z]{90}"), noExpression),
  "a long expression": fatal(expression("/[a-z]{100}"), noExpression),
  "an expression with many wildcards": fatal(expression("/.{50}"), noExpression),
  "an expression with fewer wildcards": risky(expression("/.{45}"), noExpression),
  "an expression with a wide class": undecided(expression("/[a-z0-9._~-]{0,17}"), noExpression),
  "an expression with a repeated group": undecided(expression("(/ab){50}"), noExpression),
  "an origin with a wildcard": safe(origin(90), "filters:"),
  "a long origin with a wildcard": fatal(origin(111), "filters:"),
};
