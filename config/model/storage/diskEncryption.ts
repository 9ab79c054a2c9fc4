import { isDeepStrictEqual } from "node:util";
import { type Json, type JsonObject, objectsAt, textAt } from "../../../base/json";
import { dummySetting } from "../../../base/secrets/encryptedValues";

/** Talos derives the key from the machine's UUID, so a node boots without a TPM, a key server or a person. */
export const nodeEncryption = { provider: "luks2", keys: [{ slot: 0, nodeID: {} }] } as const;

const systemVolumes = ["STATE", "EPHEMERAL"];

/** The prefix of a volume's id, by the kind of its document. */
const prefixes = new Map([
  ["VolumeConfig", ""],
  ["UserVolumeConfig", "u-"],
  ["RawVolumeConfig", "r-"],
  ["SwapVolumeConfig", "s-"],
]);

/** The keys at a path after Talos has merged the documents. */
const mergedKeys = (documents: readonly Json[], ...path: readonly string[]): readonly Json[] =>
  documents.reduce<readonly JsonObject[]>((keys, document) => {
    const deletes = (depth: number): boolean =>
      textAt(document, ...path.slice(0, depth), "$patch") === "delete";
    if (deletes(0) || path.some((_, index) => deletes(index + 1))) return [];
    const own = objectsAt(document, ...path, "keys").map((key): JsonObject => ({
      slot: 0,
      ...key,
    }));
    const kept = keys.filter(({ slot }) => !own.some((key) => key["slot"] === slot));
    return [...kept, ...own.filter((key) => key["$patch"] === undefined)];
  }, []);

/** The keys of each volume by its id; none for a plain volume. */
function keysByVolume(documents: readonly Json[]): ReadonlyMap<string, readonly Json[]> {
  const idOf = (document: Json): string | undefined =>
    prefixes.get(textAt(document, "kind"))?.concat(textAt(document, "name"));
  const ids = new Set([...systemVolumes, ...documents.flatMap((document) => idOf(document) ?? [])]);
  const legacy = documents.filter((document) => textAt(document, "kind") === "");
  return new Map(
    [...ids].map((id) => {
      const keys = mergedKeys(
        documents.filter((document) => idOf(document) === id),
        "encryption",
      );
      if (keys.length > 0) return [id, keys];
      return [id, mergedKeys(legacy, "machine", "systemDiskEncryption", id.toLowerCase())];
    }),
  );
}

/** A command does not decrypt a passphrase, so only the deployment compares it. */
const isSameKey = (deployed: Json, wanted: Json): boolean =>
  isDeepStrictEqual(deployed, wanted) ||
  (textAt(wanted, "static", "passphrase") === dummySetting &&
    textAt(deployed, "static", "passphrase") !== "");

/**
 * Describes a change after which existing volumes would not open; undefined for any other. Talos accepts
 * such a change, and fails at the next boot. The text has no key, because a key can be a passphrase.
 */
export function encryptionChange(
  before: readonly Json[],
  after: readonly Json[],
): string | undefined {
  const wanted = keysByVolume(after);
  const changes = [...keysByVolume(before)].flatMap(([id, old]) => {
    const keys = wanted.get(id) ?? old;
    if (old.length === 0) return keys.length === 0 ? [] : { id, has: "plain", got: "encryption" };
    if (old.some((key) => keys.some((other) => isSameKey(key, other)))) return [];
    return { id, has: "encrypted", got: keys.length === 0 ? "no encryption" : "only other keys" };
  });
  const [first] = changes;
  if (first === undefined) return undefined;
  const ids = changes.filter(({ got }) => got === first.got).map(({ id }) => id);
  return `has ${first.has} volumes (${ids.join(", ")}), got ${first.got}`;
}

/** The volumes that `diskEncryption` covers, as far as `encryptionChange` reads their documents. */
export const ownVolumes = (isEncrypted: boolean, localPathGiB: number): readonly Json[] =>
  [
    ...systemVolumes.map((name) => ({ kind: "VolumeConfig", name })),
    ...(localPathGiB > 0 ? [{ kind: "UserVolumeConfig", name: "local-path" }] : []),
  ].map((volume) => ({ ...volume, ...(isEncrypted && { encryption: nodeEncryption }) }));
