/** The path of the innermost volume that has a file. Undefined for the mount point itself. */
export function volumeOf(
  file: string,
  volumes: Readonly<Record<string, unknown>>,
): string | undefined {
  const [innermost] = Object.keys(volumes)
    .filter((path) => `${file}/`.startsWith(`${path}/`))
    .toSorted((a, b) => b.length - a.length);
  return innermost === file ? undefined : innermost;
}
