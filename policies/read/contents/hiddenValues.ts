import path from "node:path";
import { unknownValue } from "../../../base/pulumi/engineValues";
import { RenderError } from "../../../base/render/errors";
import { projectDirectory } from "../../../base/root";
import { isRecord } from "../../../base/values";
import { readLossy } from "../../../base/text";
import { isAsset, isSecret, mapChildren, type RawInputs } from "../../engine/rawInputs";

/* Helm gets no secret, and cannot get an unknown value. */

/** Takes their place. It is a valid name of a release, a namespace and an object. */
export const standIn = "hidden-by-hybrid";

/** The readers of values judge these keys. A stand-in would hide from the rules what they know without Helm. */
const judgedKey =
  /(^|\.)(persistence|persistentVolume|nodeSelector|affinity|storageClass(Name)?)(\.|$)/;

/** @throws RenderError */
export function textOfAsset({ text, path: file }: RawInputs, at: string): string {
  if (typeof text === "string") return text;
  if (typeof file !== "string") throw new RenderError(`${at} is remote, secret or unknown`);
  try {
    return readLossy(path.resolve(projectDirectory(), file));
  } catch {
    throw new RenderError(`the file of ${at} is unreadable`);
  }
}

export interface ReplacedValues {
  readonly values: unknown;
  readonly secretPaths: readonly string[];
  readonly unknownPaths: readonly string[];
}

const isUnknown = (value: unknown): boolean =>
  (isSecret(value) ? value["value"] : value) === unknownValue;

/** @throws RenderError for a secret that is no text, or that the rules judge */
function standInForSecret(secret: unknown, at: string): string {
  const canBeReplaced = typeof secret === "string" && !judgedKey.test(at);
  if (!canBeReplaced) throw new RenderError(`${at} is a secret, which Helm does not get`);
  // A chart can test whether a value is set.
  return secret === "" ? "" : standIn;
}

/**
 * @param forUnknown takes the place of each unknown value
 * @throws RenderError if a stand-in cannot replace a value
 */
export function replaceHidden(values: unknown, forUnknown: string): ReplacedValues {
  const secretPaths: string[] = [];
  const unknownPaths: string[] = [];
  const replace = (value: unknown, at: string): unknown => {
    if (isUnknown(value)) {
      if (at === "values") throw new RenderError("its values are unknown");
      unknownPaths.push(at);
      return forUnknown;
    }
    if (isAsset(value)) return textOfAsset(value, at);
    if (isSecret(value)) {
      secretPaths.push(at);
      return standInForSecret(value["value"], at);
    }
    return mapChildren(value, (child, key) => replace(child, `${at}.${key}`));
  };
  return { values: replace(values ?? {}, "values"), secretPaths, unknownPaths };
}

const hasStandIn = (value: unknown): boolean =>
  typeof value === "string" && value.toLowerCase().includes(standIn);

function certainList(list: readonly unknown[], second: unknown): unknown {
  const hasSameLength = Array.isArray(second) && second.length === list.length;
  if (!hasSameLength) return unknownValue;
  return list.map((item, index) => certainParts(item, second[index]));
}

function certainMap(map: Readonly<Record<string, unknown>>, second: unknown): unknown {
  if (!isRecord(second)) return unknownValue;
  if (Object.keys(map).some(hasStandIn)) return unknownValue;
  const keys = new Set([...Object.keys(map), ...Object.keys(second)]);
  return Object.fromEntries([...keys].map((key) => [key, certainParts(map[key], second[key])]));
}

function certainScalar(value: unknown, second: unknown): unknown {
  // Null and a missing key mean the same.
  const isSame = (value ?? null) === (second ?? null);
  return isSame && !hasStandIn(value) ? value : unknownValue;
}

/** The rendered value, unknown where it has a stand-in, or differs from that of a second rendering. */
export function certainParts(value: unknown, second: unknown): unknown {
  if (Array.isArray(value)) return certainList(value, second);
  if (isRecord(value)) return certainMap(value, second);
  return certainScalar(value, second);
}
