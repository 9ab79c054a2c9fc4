import { readFileSync } from "node:fs";
import path from "node:path";

/**
 * The text of a script for a pod, from a file beside its module. The file's first paragraph is a comment that the pod
 * does not get. Each `__NAME__` is replaced by its value, and a line with only an empty value is left out.
 *
 * @param directory `__dirname`. The build of the package finds the file by that word and the literal name after it.
 * @throws Error if a value is missing
 */
export function scriptFile(
  directory: string,
  name: string,
  values: Readonly<Record<string, string | number>> = {},
): string {
  const valueOf = (_placeholder: string, key: string): string => {
    const value = values[key];
    if (value === undefined) throw new Error(`${name}: __${key}__ has no value`);
    return String(value);
  };
  return readFileSync(path.join(directory, name), "utf8")
    .replace(/^((#|\/\/).*\n)+\n/, "")
    .replaceAll(/^ *__([A-Z_]+)__\n/gm, (line, key: string) => (values[key] === "" ? "" : line))
    .replaceAll(/__([A-Z_]+?)__/g, valueOf);
}
