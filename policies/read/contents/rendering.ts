import { kindsDefinedBy, withoutSchemas } from "../../../base/render/definedKinds";
import { limitedManifests, type Manifest } from "../../../base/render/manifests";
import { isRecord, textOrEmpty } from "../../../base/values";
import type { Inside } from "./inside";

export interface Rendering extends Pick<Inside, "doubt" | "definedKinds"> {
  readonly objects: readonly unknown[];
}

/** No rule on placement or volumes reads these, and they can have megabytes. */
const unread = /^kind: *"?(CustomResourceDefinition|ConfigMap|Secret)"?\s*$/m;

/** A HelmRelease takes values from ConfigMaps and Secrets. */
const helmRelease = /^kind: *"?HelmRelease"?\s*$/m;
const ofValues = /^kind: *"?(ConfigMap|Secret)"?\s*$/m;

/** The kinds without a namespace that those rules read. */
const ofCluster = /^(StorageClass|PersistentVolume|Namespace|Node|RuntimeClass|Mutating\w+)$/;

/** Gives an object the namespace that the provider gives it. */
export function inNamespace(object: Manifest, namespace: string): Manifest {
  const { kind, metadata, items } = object;
  if (Array.isArray(items)) {
    return { ...object, items: items.filter(isRecord).map((item) => inNamespace(item, namespace)) };
  }
  if (ofCluster.test(textOrEmpty(kind))) return object;
  const lacksNamespace = isRecord(metadata) && !metadata["namespace"];
  if (!lacksNamespace) return object;
  return { ...object, metadata: { ...metadata, namespace } };
}

const documentSeparator = /^---[ \t]*\r?$/m;

/** A separator with a comment behind it leaves several documents in one text, and any of them may count. */
const mayBeJudged = (text: string): boolean => /^---/m.test(text) || !unread.test(text);

/**
 * The objects in the output of Helm or Kustomize that can decide on placement or volumes.
 *
 * @throws RenderFailure
 */
export function judgedObjects(text: string, namespace: string): readonly Manifest[] {
  const needsValues = helmRelease.test(text);
  const documents = text
    .split(documentSeparator)
    .filter((document) => mayBeJudged(document) || (needsValues && ofValues.test(document)));
  return limitedManifests(documents).map((object) => inNamespace(object, namespace));
}

const definitionKind = /\bkind"?: *["']?CustomResourceDefinition\b/;

/** What the CustomResourceDefinitions in the output of Helm or Kustomize serve. */
export const kindsDefinedIn = (text: string): readonly string[] =>
  text
    .split(documentSeparator)
    .filter((document) => definitionKind.test(document))
    .flatMap(withoutSchemas)
    .flatMap(kindsDefinedBy);
