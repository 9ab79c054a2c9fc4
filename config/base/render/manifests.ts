import { parseAllDocuments } from "yaml";
import { isRecord } from "../values";

export type Manifest = Readonly<Record<string, unknown>>;

/** The objects in YAML documents. Like Kubernetes, it reads YAML 1.1, and takes the last of two equal keys. */
export const manifestsIn = (text: string): readonly Manifest[] =>
  parseAllDocuments(text, { version: "1.1", uniqueKeys: false })
    .map((document) => document.toJS() as unknown)
    .filter(isRecord);
