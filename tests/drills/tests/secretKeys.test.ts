import { externalSecretSpec } from "../../../components/vault/secrets/serviceSecret";
import { type JsonObject, objectsAt } from "../../../base/json";
import { extractedKeys } from "../grounds/realNode/secretKeys";

const spec = externalSecretSpec({
  service: "clients",
  namespace: "inference",
  secretClass: "apiKey",
  refresh: { apiKeySeconds: 60, otherHours: 1 },
});
const withoutRewrite = [{ extract: { key: "clients" } }];
const secretOf = (
  entry: Record<string, string>,
  sources: readonly JsonObject[] = objectsAt(spec, "dataFrom"),
) => Object.fromEntries(extractedKeys(sources, () => entry));

it.each(["büro", "Özil", "张三", "m²", ".", "..", "..data", "a".repeat(254)])(
  "revokes a key beside the client %s, who gets a name that the proxy reads",
  (name) => {
    const entry = { [name]: "key", bob: "revoked" };
    expect(() => secretOf(entry, withoutRewrite)).toThrow("is invalid");
    const { bob, ...others } = secretOf(entry);
    expect(bob).toBe("revoked");
    expect(Object.entries(others)).toEqual([[expect.stringMatching(/^[\da-f]{8}-/), "key"]]);
  },
);

it.each(["alice", "alice@example.org", "a b\n", "tv📺", ".env", "_a", "a..b", "", "a".repeat(253)])(
  "keeps the name that %j has without a rewrite",
  (name) => {
    expect(secretOf({ [name]: "key" })).toEqual(secretOf({ [name]: "key" }, withoutRewrite));
  },
);

it("keeps names apart that differ only in a letter outside ASCII", () => {
  expect(Object.values(secretOf({ müller: "1", möller: "2", m_ller: "3" }))).toEqual([
    "1",
    "2",
    "3",
  ]);
});

it("prefers a valid name to a converted one", () => {
  const entry = { a_b: "revoked", "a b": "key" };
  expect(() => secretOf(entry, withoutRewrite)).toThrow("collides");
  expect(secretOf(entry)).toEqual({ a_b: "revoked" });
});
