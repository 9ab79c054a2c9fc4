import { isRecord, textOrEmpty } from "../../base/values";
import { eachLiteral, holdsCredential } from "./literalCredentials";
import type { MachineDocument } from "./machineDocuments";

/** Fields of Talos with a credential that their names do not show. */
const otherKeys = /^(auth|presharedKey|passphrase|secret|\w+EncryptionSecret)$/;

/** Variables, of a service or an extension, and files. */
const textKeys = /^(environment|content|contents)$/;

const urlWithPassword = /:\/\/[^\s/:@]*:[^\s/@$]+@/;

function isCredential(key: string, text: string): boolean {
  if (otherKeys.test(key) || urlWithPassword.test(text)) return true;
  // A key of an identity is in base64, beside its certificate.
  if (key === "key") return atob(/^[A-Za-z\d+/]{40}/.exec(text)?.[0] ?? "").includes("-----BEGIN");
  return textKeys.test(key) && (holdsCredential("", text) || /^\w*AUTH_?KEY=./.test(text));
}

/** The credentials in a document of a machine config, by their paths. */
export function credentialsIn(document: MachineDocument): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  eachLiteral(document, (path, text) => found.set(path, text));
  const visit = (value: unknown, key: string, path: string): void => {
    if (Array.isArray(value))
      for (const [at, item] of value.entries()) visit(item, key, `${path}[${at}]`);
    else if (isRecord(value))
      for (const [own, part] of Object.entries(value)) visit(part, own, `${path}.${own}`);
    else if (textOrEmpty(value) !== "" && isCredential(key, textOrEmpty(value)))
      found.set(path.slice(1), textOrEmpty(value));
  };
  visit(document, "", "");
  return found;
}
