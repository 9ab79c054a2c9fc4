import { privateDecrypt } from "node:crypto";
import type { SealedSecret } from "../../../base/kubernetes/kinds/sealedSecrets";
import type { SealingKey } from "../../../base/secrets/sealingKeys";
import { annotationOf, namespaceOf, qualifiedName } from "../../stack/cluster/objects";

/* A sealed value names no key. It starts with a length of two bytes, and a session key that RSA-OAEP has encrypted. */

/** The label of OAEP binds a value to its scope. */
function labelOf(sealedSecret: SealedSecret): string {
  const hasScope = (scope: string): boolean =>
    annotationOf(sealedSecret, `sealedsecrets.bitnami.com/${scope}`) === "true";
  if (hasScope("cluster-wide")) return "";
  return hasScope("namespace-wide") ? namespaceOf(sealedSecret) : qualifiedName(sealedSecret);
}

function decryptsSessionKey({ pem }: SealingKey, value: Buffer, label: string): boolean {
  try {
    const sessionKey = value.subarray(2, 2 + value.readUInt16BE(0));
    privateDecrypt({ key: pem, oaepHash: "sha256", oaepLabel: Buffer.from(label) }, sessionKey);
    return true;
  } catch {
    return false;
  }
}

/** Whether one of these keys has sealed a value of a SealedSecret. `kubeseal --merge-into` mixes keys in one object. */
export function isSealedWith(sealedSecret: SealedSecret, keys: readonly SealingKey[]): boolean {
  const values = [
    ...Object.values(sealedSecret.spec?.encryptedData ?? {}),
    sealedSecret.spec?.data ?? "",
  ];
  const label = labelOf(sealedSecret);
  return values
    .map((value) => Buffer.from(value, "base64"))
    .some((value) => keys.some((key) => decryptsSessionKey(key, value, label)));
}
