import { createCipheriv, randomBytes } from "node:crypto";
import { createServer, type Server } from "node:http";

/*
 * A secrets provider for test stacks: Vault's transit engine with one data key. The engine encrypts with that key as
 * it does with the key of a passphrase, which takes half a second to derive at each start.
 */

const dataKey = Buffer.alloc(32, "test");
const [url, encryptedkey] = ["hashivault://test", btoa("vault:v1:test")];

/** The keys of a stack file that select this provider. */
export const transitHead = { secretsprovider: url, encryptedkey } as const;

/** `secrets_providers` of a state. */
export const transitProvider = { type: "cloud", state: { url, encryptedkey } } as const;

/** Answers each request to decrypt with the data key. */
export const transitServer = (): Server =>
  createServer((_request, response) => {
    // The engine does not repeat a request that meets the end of an idle connection.
    response.setHeader("connection", "close");
    response.end(JSON.stringify({ data: { plaintext: dataKey.toString("base64") } }));
  });

/** The variables that lead the engine to `transitServer`. */
export const transitVariables = (port: string): NodeJS.ProcessEnv => ({
  VAULT_SERVER_URL: `http://127.0.0.1:${port}`,
  VAULT_SERVER_TOKEN: "test",
});

function encrypt(value: string): string {
  const nonce = randomBytes(12);
  const cipher = createCipheriv("aes-256-gcm", dataKey, nonce);
  const data = Buffer.concat([cipher.update(value), cipher.final(), cipher.getAuthTag()]);
  return `v1:${nonce.toString("base64")}:${data.toString("base64")}`;
}

/** Encrypts values for a stack file with `transitHead`. */
export const transitSecrets = (
  secrets: Readonly<Record<string, string>>,
): Readonly<Record<string, { readonly secure: string }>> =>
  Object.fromEntries(
    Object.entries(secrets).map(([key, value]) => [key, { secure: encrypt(value) }]),
  );
