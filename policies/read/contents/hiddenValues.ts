import { readFileSync } from "node:fs";
import path from "node:path";
import { unknownValue } from "../../../config/base/pulumi/engineValues";
import { RenderError } from "../../../config/base/render/renderer";
import { projectDirectory } from "../../../config/base/root";
import { isRecord } from "../../../config/base/values";
import { decodeText } from "../../../config/file/yamlText";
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
    return decodeText(readFileSync(path.resolve(projectDirectory(), file)));
  } catch {
    throw new RenderError(`the file of ${at} is unreadable`);
  }
}

export interface ReplacedValues {
  readonly values: unknown;
  readonly secretPaths: readonly string[];
  readonly unknownPaths: readonly string[];
}

/**
 * @param forUnknown takes the place of each unknown value
 * @throws RenderError if a stand-in cannot replace a value
 */
export function replaceHidden(values: unknown, forUnknown: string): ReplacedValues {
  const [secretPaths, unknownPaths]: [string[], string[]] = [[], []];
  const replace = (value: unknown, at: string): unknown => {
    if (value === unknownValue || (isSecret(value) && value["value"] === unknownValue)) {
      if (at === "values") throw new RenderError("its values are unknown");
      unknownPaths.push(at);
      return forUnknown;
    }
    if (isAsset(value)) return textOfAsset(value, at);
    if (!isSecret(value)) return mapChildren(value, (child, key) => replace(child, `${at}.${key}`));
    if (typeof value["value"] !== "string" || judgedKey.test(at))
      throw new RenderError(`${at} is a secret, which Helm does not get`);
    secretPaths.push(at);
    return value["value"] && standIn;
  };
  return { values: replace(values ?? {}, "values"), secretPaths, unknownPaths };
}

const hasStandIn = (value: unknown): boolean =>
  typeof value === "string" && value.toLowerCase().includes(standIn);

/** The rendered value, unknown where it has a stand-in, or differs from that of a second rendering. */
export function certainParts(value: unknown, other: unknown): unknown {
  if (Array.isArray(value)) {
    const isAlike = Array.isArray(other) && other.length === value.length;
    return isAlike ? value.map((item, index) => certainParts(item, other[index])) : unknownValue;
  }
  if (!isRecord(value)) return hasStandIn(value) || !isSame(value, other) ? unknownValue : value;
  if (!isRecord(other) || Object.keys(value).some(hasStandIn)) return unknownValue;
  const keys = new Set([...Object.keys(value), ...Object.keys(other)]);
  return Object.fromEntries([...keys].map((key) => [key, certainParts(value[key], other[key])]));
}

const isSame = (value: unknown, other: unknown): boolean => (value ?? null) === (other ?? null);
