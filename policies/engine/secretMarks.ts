import { specialSecretSig, specialSigKey } from "@pulumi/pulumi/runtime/rpc";
import { isRecord } from "../../base/values";

/** Properties as the engine sends them, by the properties that a rule reads. */
export const sentProperties = new WeakMap<object, { readonly toJavaScript: () => unknown }>();

/** Paths of the values that the program marks as secret, such as `values.adminPassword`. */
function secretPaths(value: unknown, path = ""): readonly string[] {
  if (Array.isArray(value)) {
    return value.flatMap((child: unknown, index) => secretPaths(child, `${path}[${index}]`));
  }
  if (!isRecord(value)) return [];
  if (value[specialSigKey] === specialSecretSig) return [path];
  return Object.entries(value).flatMap(([key, child]) =>
    secretPaths(child, path === "" ? key : `${path}.${key}`),
  );
}

/** The properties of a resource with the marks of their secrets. */
export const markedProperties = (properties: object): unknown =>
  sentProperties.get(properties)?.toJavaScript();

/** Gives their marks to properties that the engine has not sent. */
export function noteMarks(properties: object, marked: object): void {
  sentProperties.set(properties, { toJavaScript: () => marked });
}

/** Whether the program marks the value at a path of a resource as secret. The SDK removes the marks. */
export function isSecretAt(properties: object, path: string): boolean {
  return secretPaths(markedProperties(properties)).some(
    (secret) => path === secret || path.startsWith(`${secret}.`) || path.startsWith(`${secret}[`),
  );
}
