import * as deserialization from "@pulumi/policy/deserialize";
import * as proxies from "@pulumi/policy/proxy";
import { specialSecretSig, specialSigKey } from "@pulumi/pulumi/runtime/rpc";
import { isRecord, withoutNulls } from "../../config/base/values";

/** Functions of the SDK without type declarations. */
interface Deserialization {
  deserializeProperties: (properties: object | undefined, keepSecrets: boolean) => object;
}
interface Proxies {
  unknownCheckingProxy: (properties: object) => object;
}

/** Properties as the engine sends them, by the properties that a rule reads. */
const sentProperties = new WeakMap<object, { readonly toJavaScript: () => unknown }>();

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

/**
 * Makes the SDK read the properties of a resource once, and not once for each rule. All rules get the
 * same object, which is the key of the caches in `oncePerResource.ts`.
 *
 * The rules need it for nulls and secrets, so it is always on. It changes only `@pulumi/policy`, whose version is fixed.
 */
export function readPropertiesOnce(): void {
  const sdk = deserialization as unknown as Deserialization;
  const read = sdk.deserializeProperties;
  const results = new WeakMap<object, object>();
  sdk.deserializeProperties = (properties, keepSecrets) => {
    if (properties === undefined || keepSecrets) return read(properties, keepSecrets);
    const result = results.get(properties) ?? withoutNulls(read(properties, keepSecrets));
    results.set(properties, result);
    sentProperties.set(result, properties as { toJavaScript: () => unknown });
    return result;
  };

  const checking = proxies as unknown as Proxies;
  const wrap = checking.unknownCheckingProxy;
  const wrapped = new WeakMap<object, object>();
  checking.unknownCheckingProxy = (properties) => {
    const proxy = wrapped.get(properties) ?? wrap(properties);
    wrapped.set(properties, proxy);
    const sent = sentProperties.get(properties);
    if (sent !== undefined) sentProperties.set(proxy, sent);
    return proxy;
  };
}
