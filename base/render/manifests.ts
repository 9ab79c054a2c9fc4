import { isAlias, isCollection, isNode, isPair, parseAllDocuments } from "yaml";
import { sum } from "../sum";
import { isRecord } from "../values";
import { RenderFailure } from "./errors";
import { limits, mebibyte } from "./limits";

export type Manifest = Readonly<Record<string, unknown>>;

function childrenOf(node: unknown): readonly unknown[] {
  if (isPair(node)) return [node.key, node.value];
  return isCollection(node) ? node.items : [];
}

/** The number of keys and values with each alias expanded. @param sizes of the anchors so far */
function expandedSize(node: unknown, sizes: Map<string, number>): number {
  if (isAlias(node)) return sizes.get(node.source) ?? 0;
  const anchor = isNode(node) ? node.anchor : undefined;
  // An alias inside of its own anchor never ends.
  if (anchor !== undefined) sizes.set(anchor, Infinity);
  const size =
    Number(isNode(node)) + sum(childrenOf(node).map((child) => expandedSize(child, sizes)));
  if (anchor !== undefined) sizes.set(anchor, size);
  return size;
}

/**
 * The objects in YAML documents. Like Kubernetes, it reads YAML 1.1, takes the last of two equal keys, and accepts
 * any number of aliases.
 *
 * @throws RenderFailure
 */
export function manifestsIn(text: string): readonly Manifest[] {
  const documents = parseAllDocuments(text, { version: "1.1", uniqueKeys: false });
  if (sum(documents.map(({ contents }) => expandedSize(contents, new Map()))) > limits.values) {
    const problem = `its YAML has more than ${limits.values} values, with its aliases expanded`;
    throw new RenderFailure(problem, "make its objects smaller");
  }
  return documents
    .map((document) => document.toJS({ maxAliasCount: -1 }) as unknown)
    .filter(isRecord);
}

/** A list counts with its items. */
const countOf = ({ items }: Manifest): number =>
  Array.isArray(items) ? sum(items.filter(isRecord).map(countOf)) : 1;

/** @throws RenderFailure if one resource has more objects than the rules read */
export function requireFewObjects(count: number): void {
  if (count <= limits.objects) return;
  const problem = `it has ${count} objects, and the limit is ${limits.objects}`;
  throw new RenderFailure(problem, "split it into several resources");
}

const kindLine = /^kind:/gm;

/**
 * The objects in the texts of one resource. Input past a limit is refused before it is parsed, as far as its lines
 * show that.
 *
 * @throws RenderFailure
 */
export function limitedManifests(texts: readonly string[]): readonly Manifest[] {
  requireFewObjects(sum(texts.map((text) => text.match(kindLine)?.length ?? 0)));
  if (sum(texts.map(({ length }) => length)) > limits.yamlMiB * mebibyte) {
    const problem = `its objects have more than ${limits.yamlMiB} MiB`;
    throw new RenderFailure(problem, "split it into several resources");
  }
  // One text, so that the limit of values applies to all documents together.
  const manifests = manifestsIn(texts.join("\n---\n"));
  requireFewObjects(sum(manifests.map(countOf)));
  return manifests;
}
