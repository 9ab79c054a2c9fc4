import type { ResourceValidationArgs } from "@pulumi/policy";
import * as proxies from "@pulumi/policy/proxy";
import { secretSignature, signatureKey, unknownValue } from "../../base/pulumi/engineValues";
import { isRecord, withoutNulls } from "../../base/values";
import { named } from "./namedResource";
import { programInputs } from "./program";
import { markedProperties, noteMarks } from "./secretMarks";
import { throwingOnUnknown } from "./unknown";

/** Inputs as plain data: with nulls, the marks of secrets, and `unknownValue` for each unknown value. */
export type RawInputs = Readonly<Record<string, unknown>>;

// The SDK declares no types for these.
const sdk = proxies as unknown as RawInputs & { readonly getSpecialProxyTarget: symbol };

/** The engine has a placeholder for each type. */
const placeholders = new Set(
  Object.entries(sdk).flatMap(([name, value]) => (/^unknown\w+Value$/.test(name) ? [value] : [])),
);

export const isSecret = (value: unknown): value is RawInputs =>
  isRecord(value) && value[signatureKey] === secretSignature;

/** An asset or an archive. */
export const isAsset = (value: unknown): value is RawInputs =>
  isRecord(value) && signatureKey in value && !isSecret(value);

/** Maps the elements of a list or the values of a map. Returns any other value unchanged. */
export function mapChildren(
  value: unknown,
  map: (child: unknown, key: string) => unknown,
): unknown {
  if (Array.isArray(value)) return value.map((child, index) => map(child, String(index)));
  if (!isRecord(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, child]) => [key, map(child, key)]));
}

const withOnePlaceholder = (value: unknown): unknown =>
  placeholders.has(value) ? unknownValue : mapChildren(value, withOnePlaceholder);

/** The inputs with which a resource has registered. */
export function rawInputsOf(urn: string): RawInputs {
  const props: object = programInputs.byUrn.get(urn)?.props ?? {};
  const sent: unknown = markedProperties(props) ?? Reflect.get(props, sdk.getSpecialProxyTarget);
  return withOnePlaceholder(sent ?? {}) as RawInputs;
}

export const revealed = (value: unknown): unknown =>
  isSecret(value) ? revealed(value["value"]) : mapChildren(value, revealed);

/** The resource as the SDK would pass it with other inputs. */
export function withMarkedInputs<Resource extends ResourceValidationArgs>(
  resource: Resource,
  inputs: RawInputs,
): Resource {
  const props = throwingOnUnknown(withoutNulls(revealed(inputs)) as object);
  noteMarks(props, inputs);
  return { ...resource, props };
}

/** The resource with other inputs, in the form in which the rules read them. */
export const withInputs = <Resource extends ResourceValidationArgs>(
  resource: Resource,
  inputs: RawInputs,
): Resource => named(withMarkedInputs(resource, inputs));
