/** `git@host:owner/repo.git`, which Flux does not accept. */
const scpForm = /^([\w.-]+@)([\w.-]+|\[[\da-f:]+\]):\/?(.+)$/i;

/** The URL of a repository; undefined if the text is none. */
export function repositoryUrl(text: string): URL | undefined {
  const url = /\s/.test(text) ? null : URL.parse(text.replace(scpForm, "ssh://$1$2/$3"));
  return url === null || url.hostname === "" ? undefined : url;
}

export const isSsh = (url: URL): boolean => url.protocol === "ssh:";

const hasOwnPort = ({ port }: URL): boolean => port !== "" && port !== "22";
const addressOf = ({ hostname }: URL): string => hostname.toLowerCase().replaceAll(/[[\]]/g, "");

/** The command that prints the host keys of a repository's server. */
export const keyscanCommand = (url: URL): string =>
  `ssh-keyscan ${hasOwnPort(url) ? `-p ${url.port} ` : ""}${addressOf(url)}`;

/** Whether a key in the SSH wire format is whole: its type, then its numbers, each after its length. */
function isComplete(type: string, base64: string): boolean {
  let rest = Buffer.from(base64, "base64");
  const fields: string[] = [];
  while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32BE()) {
    const end = 4 + rest.readUInt32BE();
    fields.push(rest.toString("latin1", 4, end));
    rest = rest.subarray(end);
  }
  const expected = type === "ssh-ed25519" ? 2 : 3;
  return rest.length === 0 && fields[0] === type && fields.length === expected;
}

/**
 * The keys in the output of `ssh-keyscan`, also if YAML has joined its lines. They are sorted, because the
 * order of that output varies.
 *
 * @returns none if one of them is corrupted
 */
export function hostKeysOf(text: string): readonly string[] {
  const found = [...text.matchAll(/(ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp\d+)\s+([\w+/]+=*)/g)];
  const keys = found.map(([, type = "", base64 = ""]) => ({ type, base64 }));
  if (!keys.every(({ type, base64 }) => isComplete(type, base64))) return [];
  return [...new Set(keys.map(({ type, base64 }) => `${type} ${base64}`))].toSorted();
}

/** The file `known_hosts` that pins these keys for the server of a repository. */
export function knownHosts(url: URL, hostKey: string): string {
  const host = hasOwnPort(url) ? `[${addressOf(url)}]:${url.port}` : addressOf(url);
  return hostKeysOf(hostKey)
    .map((key) => `${host} ${key}\n`)
    .join("");
}
