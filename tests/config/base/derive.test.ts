import { signatureKey } from "../../../base/pulumi/engineValues";
import { deriveKey, deriveText } from "../../../base/secrets/derive";
import { keyNumberOf } from "../../../config/sections/keyNumbers";
import { seedIn } from "../../../config/deployed/state/seed";

describe("derived keys", () => {
  // From another implementation of RFC 5869. A change makes the data of owners unreadable.
  it("match the fixed vectors", () => {
    expect(deriveKey("seed", "app", "diary/KEY").toString("hex")).toBe(
      "57df03e4226428694852391e3c15330fe4253759346c205a0ff2d1a94a38ab0c",
    );
    expect(deriveText("seed", "app", "diary/KEY", 1, 70)).toBe(
      "7KZ55zdsmG9Zz4nlA3eyWkNzFmFC8SnqgCNaTpL6QJKDNNx8QPEGjv7KSNv39KGRsM15AF",
    );
  });

  it("differ by each argument, and by the border between purpose and name", () => {
    const keys = [
      deriveKey("seed", "app", "a/b", 1),
      deriveKey("other", "app", "a/b", 1),
      deriveKey("seed", "login", "a/b", 1),
      deriveKey("seed", "app", "a/c", 1),
      deriveKey("seed", "app", "a/b", 2),
      deriveKey("seed", "app/a", "b", 1),
    ];
    expect(new Set(keys.map((key) => key.toString("hex"))).size).toBe(keys.length);
  });

  it("have the number 1 unless the stack file has another", () => {
    const numbers = { "app/diary/KEY": 3 };
    expect(keyNumberOf(numbers, "app", "diary/KEY")).toBe(3);
    expect(keyNumberOf(numbers, "app", "diary/OTHER")).toBe(1);
  });
});

it("finds the seed in a decrypted state, and takes no unseal key for it", () => {
  const type = "random:index/randomBytes:RandomBytes";
  const bytes = (name: string) => ({
    urn: `urn:pulumi:prod::hybrid::hybrid:secrets:PersistentAuth$${type}::c-auth-${name}`,
    type,
    outputs: { base64: { [signatureKey]: "secret", plaintext: JSON.stringify(`of ${name}`) } },
  });
  expect(seedIn([bytes("unseal-key"), bytes("seed")])).toBe("of seed");
  expect(seedIn([bytes("unseal-key")])).toBeUndefined();
});
