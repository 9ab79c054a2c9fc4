import { listAt } from "../lists";
import { textOrEmpty, valueAt } from "../values";
import { type Manifest, manifestsIn } from "./manifests";

/** What a CustomResourceDefinition serves, as Helm writes it: `example.org/v1` and `example.org/v1/Store`. */
export function kindsDefinedBy(definition: unknown): readonly string[] {
  if (valueAt(definition, "spec", "names") === undefined) return [];
  const group = textOrEmpty(valueAt(definition, "spec", "group"));
  const kind = textOrEmpty(valueAt(definition, "spec", "names", "kind"));
  return listAt(definition, "spec", "versions")
    .filter((version) => valueAt(version, "served") !== false)
    .map((version) => `${group}/${textOrEmpty(valueAt(version, "name"))}`)
    .flatMap((apiVersion) => [apiVersion, `${apiVersion}/${kind}`]);
}

/** The key, and all lines up to the next one that is indented no deeper. */
const schemaBlock = /^( +)openAPIV3Schema: *\r?\n[^]*?(?=^(?!\1 ) *[^\s#]|$(?![^]))/gm;

/** The objects in a YAML document with a CustomResourceDefinition, without its schemas, which can have megabytes. */
export function withoutSchemas(document: string): readonly Manifest[] {
  try {
    return manifestsIn(document.replaceAll(schemaBlock, ""));
  } catch {
    // An alias can refer to an anchor in a schema.
    return manifestsIn(document);
  }
}
