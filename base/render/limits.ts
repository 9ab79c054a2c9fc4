export const mebibyte = 2 ** 20;

/** Larger input is refused before any rule reads it. `policies/README.md` states these limits. */
export const limits = {
  /** A download, and the output of Helm or Kustomize. Helm unpacks no larger chart. */
  fileMiB: 100,
  /** The objects that the rules read in one chart, directory or YAML resource. */
  objects: 1_000,
  /** The YAML of those objects. */
  yamlMiB: 10,
  /** The keys and values in one YAML text, with each alias expanded. */
  values: 1_000_000,
} as const;
