/**
 * Annotation in which Talos reports the schematic that a node has booted. The Image Factory adds the
 * extension `schematic` to each image, with the id as its version. The id is too long for a label.
 */
export const schematicAnnotation = "extensions.talos.dev/schematic";

/** The schematic id in the name of an installer image; empty if it is not from an Image Factory. */
export const schematicIdOf = (installer: string): string =>
  /\/([0-9a-f]{64}):/.exec(installer)?.[1] ?? "";

/** A schematic id in a message. */
export const shortSchematic = (id: string): string => id.slice(0, 12) || "none";
