import { hash } from "node:crypto";
import { type Json, type JsonObject, objectAt, objectsAt } from "../../../../base/json";
import { visitorAddress } from "../../../../config/names/visitorHeaders";
import { toStrings } from "../../../../base/values";
import { caseServices } from "../../../support/routeCases";

const texts = [
  "",
  " ",
  "/",
  "//",
  "/a/",
  "a?b#c",
  "\\",
  String.raw`/\9`,
  "(",
  "$1",
  '"<',
  "ä",
  "a\tb",
  "a\nb",
  "\0",
  "%",
  "%%",
  "%A%",
  visitorAddress,
  `${visitorAddress}%`,
  "/a".repeat(512),
];
const names = [
  "Host",
  "hOst",
  ":path",
  "",
  "%",
  "*",
  "a b",
  "(",
  "Connection",
  "Content-Length",
  "Transfer-Encoding",
  "Cookie",
  "TE",
  "Upgrade",
  "X-Forwarded-Proto",
  "x-envoy-original-path",
  "a".repeat(256),
];

/** The ordinary and the odd values of a field, by the end of its path. */
const pools: readonly (readonly [RegExp, readonly Json[], readonly Json[]])[] = [
  [/backendRefs?\.name$/, caseServices, ["none", "a/b", "web:80", "%"]],
  [/weight$/, [0, 1, 1_000], [0, 0, 0, 1_001, 1_000_000]],
  [/port$/, [80], [1, 81, 443, 65535]],
  [/group$/, [""], ["multicluster.x-k8s.io"]],
  [/kind$/, ["Service"], ["ServiceImport"]],
  [/namespace$/, ["tenant-alice"], ["wiki"]],
  [/(hostname|rules\.name)$/, ["a.example.org", "b"], ["0", "a".repeat(253)]],
  [/(name|remove|Headers)$/, Array.from({ length: 20 }, (_, index) => `X-${index}`), names],
  [
    /matches\.path\.value$/,
    ["/", "/a", "/a/"],
    ["/*", "/(+$", "/%00", "/a;b", "/.a", "/a.(".repeat(256)],
  ],
  [/matches\.path\.type$/, ["PathPrefix", "Exact"], ["RegularExpression", "Exact"]],
  [/(headers|queryParams)\.type$/, ["Exact"], ["RegularExpression", "Exact"]],
  [
    /filters\.type$/,
    ["RequestHeaderModifier", "ResponseHeaderModifier", "RequestRedirect", "URLRewrite"],
    [],
  ],
  [/timeouts\.\w+$/, ["10s"], ["0s", "1ms", "99999h".repeat(4)]],
  [/allowOrigins$/, ["https://*.example.org"], ["*"]],
  [/replace\w+$/, ["", "/", "/b"], texts],
];

/** Admission refuses each route with these. */
const rare = /(backendRefs\.filters|urlRewrite\.hostname|parentRefs)$/;

/** Generates objects from the schema of their CRD, so that a new field of the Gateway API is included. */
export class RouteGenerator {
  #draws = 0;

  public constructor(private readonly seed: string) {}

  #random(): number {
    this.#draws += 1;
    return hash("sha256", `${this.seed} ${this.#draws}`, "buffer").readUInt32BE() / 2 ** 32;
  }

  #pick(values: readonly Json[]): Json {
    return values[Math.floor(this.#random() * values.length)] ?? null;
  }

  #object(schema: JsonObject, path: string): JsonObject {
    const fields = objectAt(schema, "properties");
    const valueOf = (key: string): Json => this.#value(objectAt(fields, key), `${path}.${key}`);
    const type = "type" in fields ? (valueOf("type") as string) : "";
    const member = Object.keys(fields).find((key) => key.toLowerCase() === type.toLowerCase());
    if (member !== undefined) return { type, [member]: valueOf(member) };
    const keys = Object.keys(fields).filter(
      (key) =>
        [...toStrings(schema["required"]), "rules"].includes(key) ||
        `${path}.${key}`.endsWith("Refs.port") ||
        this.#random() < (rare.test(`${path}.${key}`) ? 0.03 : 0.65),
    );
    return Object.fromEntries(keys.map((key) => [key, valueOf(key)]));
  }

  #value(schema: JsonObject, path: string): Json {
    if (schema["type"] === "object") return this.#object(schema, path);
    if (schema["type"] === "array") {
      const length = Number(this.#pick([schema["minItems"] ?? 0, 1, 1, 1, 2, 2]));
      return Array.from({ length }, () => this.#value(objectAt(schema, "items"), path));
    }
    const ofType = { integer: [1, 100], boolean: [true, false] }[schema["type"] as string];
    const all = (schema["enum"] as readonly Json[] | undefined) ?? ofType;
    const [, usual = all ?? ["a"], odd = []] = pools.find(([end]) => end.test(path)) ?? [];
    const isOdd = this.#random() < (/(group|kind|namespace|type)$/.test(path) ? 0.04 : 0.3);
    if (!isOdd) return this.#pick(usual);
    return this.#pick(odd.length > 0 ? odd : (all ?? texts));
  }

  /** Each route has a host name of its own, where no other route hides its rules. */
  public spec(schema: JsonObject, label: string): JsonObject {
    const spec = this.#object(schema, "spec");
    const rules = objectsAt(spec, "rules").map((rule) => {
      // What the CRD requires with these filters.
      const filters = JSON.stringify(rule["filters"] ?? []);
      const [match] = objectsAt(rule, "matches");
      const path = { ...objectAt(match, "path"), type: "PathPrefix" };
      return {
        ...rule,
        ...(filters.includes("RequestRedirect") && { backendRefs: [] }),
        ...(filters.includes("ReplacePrefixMatch") && { matches: [{ ...match, path }] }),
      };
    });
    const own = `${label}.alice.example.org`;
    const more = this.#pick([
      own,
      own,
      "*.alice.example.org",
      "www.alice.example.org",
      "alice.example.net",
    ]);
    return { ...spec, rules, hostnames: this.#random() < 0.5 ? [own] : [own, more] };
  }

  /** The fields of a Service that Cilium's translation reads. */
  public serviceSpec(): JsonObject {
    const ports = [80, 81].map((port) => ({
      name: `port-${port}`,
      port,
      protocol: this.#pick(["TCP", "TCP", "UDP"]),
      appProtocol: this.#pick([
        "http",
        "https",
        "kubernetes.io/h2c",
        "kubernetes.io/ws",
        "kubernetes.io/wss",
      ]),
    }));
    return { ports, clusterIP: this.#pick(["", "None"]) };
  }
}
