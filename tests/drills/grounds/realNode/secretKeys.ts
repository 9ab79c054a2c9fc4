import { createHash } from "node:crypto";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";

/* The names that External Secrets gives to the keys of a whole entry. */

/** The only form of a template that this model evaluates. */
const hashing =
  /^{{ if regexMatch `([^`]+)` \.value }}{{ sha256sum \.value \| trunc (\d+) }}-{{ trunc (\d+) \.value }}{{ else }}{{ \.value }}{{ end }}$/;

function rewritten(name: string, operation: JsonObject): string {
  const source = textAt(operation, "regexp", "source");
  if (source !== "")
    return name.replaceAll(new RegExp(source, "gu"), textAt(operation, "regexp", "target"));
  const [, pattern, digits, bytes] = hashing.exec(textAt(operation, "transform", "template")) ?? [];
  if (pattern === undefined) {
    throw new Error(
      `rewrite: ${JSON.stringify(operation)} is not supported. Fix: apply its Secret in the drill`,
    );
  }
  if (!new RegExp(pattern, "u").test(name)) return name;
  const hash = createHash("sha256").update(name).digest("hex").slice(0, Number(digits));
  return `${hash}-${Buffer.from(name).toString("utf8", 0, Number(bytes))}`;
}

/**
 * @param sources `dataFrom`. A later one overrides an earlier one.
 * @throws Error where the synchronization fails, or chooses a value at random
 */
export function extractedKeys(
  sources: readonly JsonObject[],
  entryOf: (key: string) => Readonly<Record<string, string>>,
): readonly [string, string][] {
  const refuse = (name: string, fault: string): never => {
    throw new Error(`dataFrom: the key '${name}' ${fault}. Fix: rename it in 'vault' of the drill`);
  };
  const candidates = sources.flatMap((source) => {
    const rewrite = objectsAt(source, "rewrite");
    const found = new Map<string, string | undefined>();
    for (const [key, value] of Object.entries(entryOf(textAt(source, "extract", "key")))) {
      const name =
        rewrite.length > 0
          ? rewrite.reduce(rewritten, key)
          : key.replaceAll(/[^\p{L}\p{N}._-]/gu, "_");
      if (name === "") continue;
      if (!/^(?!\.\.|\.$)[\w.-]{1,253}$/.test(name)) refuse(name, "is invalid in a Secret");
      if (found.has(name) && rewrite.length === 0) refuse(name, "collides with another one");
      found.set(name, found.has(name) ? undefined : value);
    }
    return [...found];
  });
  return [...new Map(candidates)].map(([name, value]) => [
    name,
    value ?? refuse(name, "gets one of several values"),
  ]);
}
