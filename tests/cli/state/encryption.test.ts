import { generateX25519Identity, identityToRecipient } from "age-encryption";
import {
  decrypt,
  encrypt,
  isRecipient,
  readIdentities,
  WrongIdentityError,
} from "../../../cli/backups/state/encryption";

const keyPair = async () => {
  const identity = await generateX25519Identity();
  return { identity, recipient: await identityToRecipient(identity) };
};

describe("an encrypted text", () => {
  it("can be decrypted with the identity of each recipient, and with the one-time identity", async () => {
    const [one, other] = [await keyPair(), await keyPair()];
    const { ciphertext, oneTimeIdentity } = await encrypt("text", [one.recipient, other.recipient]);
    for (const identity of [one.identity, other.identity, oneTimeIdentity]) {
      expect(await decrypt(ciphertext, [identity])).toBe("text");
    }
  });

  it("cannot be decrypted with another identity", async () => {
    const { ciphertext } = await encrypt("text", [(await keyPair()).recipient]);
    const other = await keyPair();
    await expect(decrypt(ciphertext, [other.identity])).rejects.toThrow(WrongIdentityError);
  });

  it("has another ciphertext and one-time identity each time", async () => {
    const { recipient } = await keyPair();
    const [first, second] = [
      await encrypt("text", [recipient]),
      await encrypt("text", [recipient]),
    ];
    expect(first.ciphertext.equals(second.ciphertext)).toBe(false);
    await expect(decrypt(first.ciphertext, [second.oneTimeIdentity])).rejects.toThrow(
      WrongIdentityError,
    );
  });

  it("that is truncated is rejected as corrupted", async () => {
    const { identity, recipient } = await keyPair();
    const { ciphertext } = await encrypt("text".repeat(50_000), [recipient]);
    for (const length of [0, 10, 300, ciphertext.length - 1]) {
      await expect(decrypt(ciphertext.subarray(0, length), [identity])).rejects.toThrow(
        "is corrupted",
      );
    }
  });
});

describe("an identity file", () => {
  it("can contain comments and several identities", async () => {
    const [one, other] = [await keyPair(), await keyPair()];
    const text = `# created: today\n${one.identity}\n\n  ${other.identity}\n`;
    expect(await readIdentities(text)).toEqual([one.identity, other.identity]);
  });

  it.each(["", "# nothing\n", "name: hybrid", "AGE-SECRET-KEY-1SECRETTEXT"])(
    "without a valid identity is rejected, and its content is not printed: %j",
    async (text) => {
      const message = await readIdentities(text).then(
        () => "none",
        (error: unknown) => String(error),
      );
      expect(message).toContain("contains no valid age identity");
      expect(message).not.toContain("SECRETTEXT");
    },
  );
});

it("recognizes valid recipients", async () => {
  const { identity, recipient } = await keyPair();
  const texts = [recipient, `${recipient.slice(0, -1)}b`, identity, "age1", ""];
  const results = await Promise.all(texts.map((text) => isRecipient(text)));
  expect(results.slice(2)).toEqual([false, false, false]);
  expect(results[0]).toBe(true);
});
