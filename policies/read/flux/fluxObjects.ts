import type { ResourceValidationArgs } from "@pulumi/policy";
import { secretSignature, signatureKey, unknownValue } from "../../../base/pulumi/engineValues";
import { isRecord, toText, valueAt } from "../../../base/values";
import { programInputs } from "../../engine/program";
import { isSecret, mapChildren, rawInputsOf, revealed } from "../../engine/rawInputs";
import { known } from "../../engine/unknown";
import { carrierOf } from "../contents/inside";
import { eachObject, type KubernetesObject, mayBeIn } from "../kubernetesObjects";
import { patchesOn } from "../patches/changes";

/* The objects that a HelmRelease needs, in the form in which a `Release` registers its inputs. */

export interface ProgramObject {
  readonly manifest: KubernetesObject;
  /** The object itself, or the chart, the directory or the YAML that contains it. */
  readonly holder: ResourceValidationArgs;
}

/** The objects of the program that a test selects. */
export function objectsIn(
  inputs: readonly ResourceValidationArgs[],
  isSelected: (manifest: KubernetesObject) => boolean,
): readonly ProgramObject[] {
  const found: ProgramObject[] = [];
  for (const holder of inputs) {
    known(() => {
      eachObject(holder, (manifest) => {
        if (!manifest.isPatch && isSelected(manifest)) found.push({ manifest, holder });
      });
    });
  }
  return found;
}

/** The object of a reference with `kind`, `name` and `namespace`; undefined unless the program has exactly one. */
export function referredObject(
  inputs: readonly ResourceValidationArgs[],
  reference: unknown,
  { manifest: referrer }: ProgramObject,
): ProgramObject | undefined {
  const namespace = (): string => toText(valueAt(reference, "namespace") ?? referrer.namespace);
  const found = objectsIn(
    inputs,
    (manifest) =>
      manifest.kind === valueAt(reference, "kind") &&
      manifest.name === valueAt(reference, "name") &&
      mayBeIn(() => manifest.namespace, namespace),
  );
  const isAmbiguous = new Set(found.map(({ manifest }) => manifest.subject)).size > 1;
  return isAmbiguous ? undefined : found.at(-1);
}

/** A copy with `unknownValue` for each unknown value. */
function plainCopy(read: () => unknown): unknown {
  const result = known(read);
  if (result === undefined) return unknownValue;
  const { value } = result;
  if (Array.isArray(value))
    return Array.from({ length: value.length }, (_, index) => plainCopy(() => value[index]));
  if (!isRecord(value)) return value;
  return Object.fromEntries(Object.keys(value).map((key) => [key, plainCopy(() => value[key])]));
}

/** Marks each text and number that a test selects. Helm gets the switches, which decide on the objects. */
export function withSecretMarks(value: unknown, isHidden: (text: string) => boolean): unknown {
  if (typeof value !== "string" && typeof value !== "number")
    return mapChildren(value, (child) => withSecretMarks(child, isHidden));
  const isMarked = value !== unknownValue && isHidden(String(value));
  return isMarked ? { [signatureKey]: secretSignature, value } : value;
}

function secretsIn(value: unknown, isBelowMark = false): readonly string[] {
  if (isSecret(value)) return secretsIn(value["value"], true);
  if (typeof value === "object" && value !== null)
    return Object.values(value).flatMap((child) => secretsIn(child, isBelowMark));
  return isBelowMark ? [toText(value)] : [];
}

/** The readers of objects have no marks of secrets. So a text is secret if the inputs have it as a secret. */
function secretTest({ manifest, holder }: ProgramObject): (text: string) => boolean {
  const carrier = carrierOf(holder.urn, programInputs.resources);
  const sources = [carrier ?? holder, ...patchesOn(holder, manifest.subject)];
  const secrets = sources.flatMap(({ urn }) => secretsIn(rawInputsOf(urn)));
  const hasSecretYaml = secrets.some((secret) => secret.includes("apiVersion"));
  return (text) => manifest.kind === "Secret" || hasSecretYaml || secrets.includes(text);
}

/** A field of an object, with the marks of secrets, and with `unknownValue` for each unknown value. */
export function rawField(object: ProgramObject, ...path: readonly string[]): unknown {
  const value = revealed(plainCopy(() => valueAt(object.manifest.object, ...path)));
  return withSecretMarks(value, secretTest(object));
}
