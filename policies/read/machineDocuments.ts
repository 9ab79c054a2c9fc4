import type { ResourceValidationArgs } from "@pulumi/policy";
import { parseAllDocuments } from "yaml";
import { oncePerResource } from "../engine/oncePerResource";
import { collectUnknowns } from "../engine/unknown";
import { elementReaders, isRecord, valueAt } from "../../base/values";

/** A document of a machine config. */
export type MachineDocument = Readonly<Record<string, unknown>>;
type Document = MachineDocument;

const isDeletion = (value: unknown): boolean => valueAt(value, "$patch") === "delete";

/** The deletions in a value, without its settings. */
function deletionsBelow(value: unknown): Document | undefined {
  if (isDeletion(value)) return { $patch: "delete" };
  if (!isRecord(value)) return undefined;
  const blocks = Object.entries(value).flatMap(([key, child]) => {
    const below = deletionsBelow(child);
    return below === undefined ? [] : [[key, below] as const];
  });
  return blocks.length === 0 ? undefined : Object.fromEntries(blocks);
}

function deletionsIn(document: Document): readonly Document[] {
  const below = deletionsBelow(document);
  const { kind, name } = document;
  return below === undefined ? [] : [kind === undefined ? below : { kind, name, ...below }];
}

/** The settings of a document, without the blocks that it deletes. */
function settingsIn(document: Document): readonly Document[] {
  const strip = (value: unknown): unknown => {
    if (!isRecord(value)) return value;
    const kept = Object.entries(value).filter(([, child]) => !isDeletion(child));
    return Object.fromEntries(kept.map(([key, child]) => [key, strip(child)]));
  };
  const value = isDeletion(document) ? undefined : strip(document);
  return isRecord(value) ? [value] : [];
}

/** The patches of a machine config, as far as they are known. */
interface MachineDocuments {
  /** In the order in which Talos applies them. Each has either settings or deletions. */
  readonly documents: readonly Document[];
  /** Patches that are not YAML maps. */
  readonly unreadable: readonly string[];
  /** Throws if a patch is unknown in the preview: a setting that seems missing may be in that patch. */
  readonly requireAll: () => void;
}

interface Patch {
  readonly documents: readonly Document[];
  /** Number of documents that are not YAML maps. */
  readonly unreadableCount: number;
}

const parsed = new Map<string, Patch>();
const maximumCacheEntries = 10_000;

/** Parses a text once for all rules and nodes. */
function parsePatch(text: string): Patch {
  const before = parsed.get(text);
  if (before !== undefined) return before;
  const values = parseAllDocuments(text).map((document) =>
    document.errors.length > 0 ? undefined : (document.toJS() as unknown),
  );
  const maps = values.filter(isRecord);
  const patch = {
    // Talos applies the deletions of a text first.
    documents: [...maps.flatMap(deletionsIn), ...maps.flatMap(settingsIn)],
    unreadableCount: values.length - maps.length,
  };
  if (parsed.size >= maximumCacheEntries) parsed.clear();
  parsed.set(text, patch);
  return patch;
}

function readDocuments({ props }: ResourceValidationArgs): MachineDocuments {
  const documents: Document[] = [];
  const unreadable: string[] = [];
  let missing: (() => void) | undefined;

  const read = (patch: () => unknown, index: number) => () => {
    const own = parsePatch(String(patch()));
    documents.push(...own.documents);
    unreadable.push(...Array<string>(own.unreadableCount).fill(`patch ${index}`));
  };
  try {
    collectUnknowns(elementReaders(props["configPatches"]).map(read));
  } catch (error) {
    missing = () => {
      throw error;
    };
  }
  return { documents, unreadable, requireAll: missing ?? (() => undefined) };
}

/** Reads the patches of a machine config. Each is a YAML text with one or more documents. */
export const machineDocuments = oncePerResource(readDocuments);

/** Documents of one kind. The v1alpha1 document has none. */
export function ofKind(
  documents: readonly Document[],
  kind: string | undefined,
): readonly Document[] {
  return documents.filter((document) => document["kind"] === kind);
}

/** Whether a document deletes a path or a block around it. */
function deletes(document: Document, path: readonly string[]): boolean {
  let block: unknown = document;
  for (const key of path) {
    if (!isRecord(block) || isDeletion(block)) break;
    block = block[key];
  }
  return isDeletion(block);
}

/** Value at a path. The last document with the path wins; null when it deletes the path. */
export function settingAt(documents: readonly Document[], ...path: readonly string[]): unknown {
  return documents
    .map((document) => (deletes(document, path) ? null : (valueAt(document, ...path) ?? undefined)))
    .filter((value) => value !== undefined)
    .at(-1);
}
