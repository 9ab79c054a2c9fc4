import type { ResourceValidationArgs } from "@pulumi/policy";
import { maskedSecret, signatureKey, unknownValue } from "../../../base/pulumi/engineValues";
import { isRecord, withoutNulls } from "../../../base/values";
import { throwingOnUnknown } from "../../engine/unknown";

/** Keys that decide about claims. A secret below another key does not matter. */
const claimKey = /^(spec|values|items|replicas|instances|persistence|storageClass(Name)?)$/;

function withoutSecrets(value: unknown, key = ""): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutSecrets(item));
  const isSecret = value === maskedSecret || (isRecord(value) && signatureKey in value);
  if (isSecret) return claimKey.test(key) ? unknownValue : maskedSecret;
  if (!isRecord(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([childKey, child]) => [childKey, withoutSecrets(child, childKey)]),
  );
}

/** A resource of a state or a plan, as the readers get it from the engine. */
export const storedResource = (
  urn: string,
  {
    type,
    inputs = {},
    parent,
  }: { readonly type: string; readonly inputs?: unknown; readonly parent?: string | undefined },
): ResourceValidationArgs =>
  ({
    urn,
    type,
    name: urn.split("::").slice(3).join("::"),
    opts: { parent },
    props: throwingOnUnknown(withoutSecrets(withoutNulls(inputs)) as object),
  }) as ResourceValidationArgs;
