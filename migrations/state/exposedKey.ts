import { type JsonObject, textAt } from "../../base/json";

/**
 * Up to 0.3.0, the namespace of each application had the key of the bucket. Warns in the run that takes it out.
 *
 * @param resources type and outputs of each resource of the state, by URN
 */
export function exposedKeyWarnings(resources: JsonObject): readonly string[] {
  const namespaces = Object.entries(resources)
    .filter(([urn]) => urn.includes("hybrid:app:App$kubernetes:core/v1:Secret::"))
    .filter(([, secret]) => textAt(secret, "outputs", "metadata", "name") === "backup")
    .map(([, secret]) => textAt(secret, "outputs", "metadata", "namespace"));
  if (namespaces.length === 0) return [];
  return [
    `hybrid:backupSecretKey: this run removes the key of the bucket from the namespaces ${namespaces.toSorted().join(", ")}. Whoever has read it there can still read and delete all backups. The next backups upload all volumes again. Fix: after this run, rotate the key: docs/operate/backups.md#rotate-the-key-of-the-bucket`,
  ];
}
