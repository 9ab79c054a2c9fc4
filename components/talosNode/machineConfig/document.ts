import { stringify } from "yaml";

/** A Talos machine configuration document with a kind. */
export interface TypedDocument {
  readonly apiVersion: "v1alpha1";
  readonly kind: string;
}

export function serializeDocument(document: object): string {
  // YAML 1.1 quotes strings such as "off", which YAML 1.1 parsers read as booleans.
  return stringify(document, { version: "1.1", lineWidth: 0, aliasDuplicateObjects: false });
}
