import { existsSync, readdirSync, statSync } from "node:fs";
import path from "node:path";

export const isPattern = (file: string): boolean => /[*?[]/.test(file);

/** One part of a path as an expression. */
function expressionOf(part: string): RegExp {
  const source = part.replaceAll(/\[[^\]]+\]|\\.|./gs, (token) => {
    if (token === "*") return ".*";
    if (token === "?") return ".";
    const isClass = token.length > 2;
    return isClass ? token : (token.at(-1) ?? "").replace(/\W/, "\\$&");
  });
  return RegExp(`^${source}$`, "s");
}

/**
 * The files of a pattern as Go's `filepath.Glob` finds them, which `yaml.v2.ConfigGroup` uses. Unlike in a shell,
 * `*` also matches a leading dot, `**` is the same as `*`, and braces have no meaning.
 */
export function filesMatching(pattern: string, directory: string): readonly string[] {
  const below = (folder: string, part: string): readonly string[] => {
    if (!isPattern(part)) return [path.join(folder, part)];
    if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory()) return [];
    const expression = expressionOf(part);
    const names = readdirSync(folder).filter((name) => expression.test(name));
    return names.toSorted().map((name) => path.join(folder, name));
  };
  let found: readonly string[] = [path.isAbsolute(pattern) ? "/" : directory];
  for (const part of pattern.split("/")) found = found.flatMap((folder) => below(folder, part));
  return found.filter((file) => existsSync(file));
}
