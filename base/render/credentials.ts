import { parseDocument } from "yaml";

/* A message of a download, of Helm or of Kustomize reaches the verdict of a pull request. */

const urlInText = /\b([a-z][a-z\d+.-]{0,20}:\/\/)(?:[^\s"]*@)?([^\s"/?#]*)([^\s"]*)/gi;
const fileName = /\/[\w.+-]+\.(ya?ml|json|tgz)$/;

/** Leaves the host and the name of the file of each URL. A token can be in its user, its path or its query. */
export const withoutUrlCredentials = (text: string): string =>
  text.replaceAll(urlInText, (_url, scheme: string, host: string, rest: string) => {
    const [, address = "", punctuation = ""] = /^(.*?)([:,.)']*)$/.exec(rest) ?? [];
    const [path = ""] = address.split(/[?#]/);
    const file = fileName.exec(path)?.[0] ?? "";
    const isWhole = [file, "/"].includes(path);
    return `${scheme}${host}${isWhole ? path : `/…${file}`}${punctuation}`;
  });

const credentialKey = /pass|pwd|token|secret|credential|key$|^(auth|dsn)$/i;

/** The texts below a key such as `password`, which a program need not have marked as secret. */
export function credentialsIn(values: unknown, isBelowKey = false): readonly string[] {
  if (typeof values === "string" || typeof values === "number")
    return isBelowKey ? [String(values)] : [];
  if (typeof values !== "object" || values === null) return [];
  // Such as an item of `env`.
  const name: unknown = Reflect.get(values, "name");
  const isNamed = typeof name === "string" && credentialKey.test(name);
  return Object.entries(values).flatMap(([key, value]) =>
    credentialsIn(value, isBelowKey || credentialKey.test(key) || (isNamed && key === "value")),
  );
}

/** The same for a file of values. Any word of an unreadable file can be a credential. */
export function credentialsInText(text: string): readonly string[] {
  try {
    return credentialsIn(parseDocument(text, { schema: "failsafe" }).toJS());
  } catch {
    return text.split(/[\s"'*&]+/);
  }
}

/** A credential as templates print it: plain, in JSON, in YAML, in Base64, or as a number with an exponent. */
export function spellingsOf(credential: string): readonly string[] {
  const json = JSON.stringify(credential).slice(1, -1);
  const exponential = /^\d+$/.test(credential) ? [Number(credential).toExponential()] : [];
  return [
    credential,
    json,
    json.replaceAll("<", "\\u003c").replaceAll(">", "\\u003e").replaceAll("&", "\\u0026"),
    credential.replaceAll("'", "''"),
    // YAML indents each line.
    ...credential.split("\n").map((line) => line.trim()),
    Buffer.from(credential).toString("base64"),
    ...exponential.map((number) => number.replace(/\+(\d)$/, "+0$1")),
  ];
}
