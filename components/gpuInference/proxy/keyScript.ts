import { scriptFile } from "../../../base/kubernetes/scriptFile";

/** Minimum length of an API key. Shorter lines, such as in an empty or truncated file, are ignored. */
export const minKeyLength = 32;

/** Directory with the key files of each role. A file has the name of its client. */
export const keyDirectories = { client: "clients", admin: "admins" } as const;
/** Matches the id of an authenticated client, such as `clients/alice`. Other clients have an empty id. */
export const clientIdPattern = `^(?:${Object.values(keyDirectories).join("|")})/.`;

/**
 * njs script for nginx that returns the client id of an API key. A line in a key file is a key, or
 * `sha256:` and the hash of a key. During a key rotation, a file has two lines.
 *
 * The script reads the files with every request, so changes apply without a reload. It always compares
 * all keys completely, so the response time reveals nothing about them.
 *
 * @param directory contains `keyDirectories`
 */
export const keyScript = (directory: string): string =>
  scriptFile(__dirname, "keys.njs", {
    DIRECTORY: JSON.stringify(`${directory}/`),
    ROLES: JSON.stringify(Object.values(keyDirectories)),
    MIN_KEY_LENGTH: minKeyLength,
  });
