// @lazyImports
import { existsSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { transformSync } from "@swc/core";
import { objectAt } from "../../../base/json";
import { packageDirectory } from "../../../base/root";
import { type CodeImport, withoutAliasFolder } from "../../../migrations/project/removedImports";
import { tryReadJson } from "../../base/files/tryRead";

/* What the code of a project imports of hybrid. It runs none of that code. */

/** Where the owner's code starts. */
const entries = ["index.ts", "custom/index.ts"];

/** In a clone, these paths are hybrid's. */
const ofClone = /^((api|program)$|(base|catalog|components|config|features|platform)(\/|$))/;

/** `hybrid`, `hybrid/policies` and the others. */
export const publicModules = (): readonly string[] =>
  Object.keys(objectAt(tryReadJson(path.join(packageDirectory, "package.json")), "exports")).map(
    (entry) => `hybrid${entry.slice(1)}`,
  );

/** The code without types and comments. Empty for invalid code, which the loader reports. */
function runningCode(file: string): string {
  try {
    return transformSync(readFileSync(file, "utf8"), {
      swcrc: false,
      minify: true,
      module: { type: "commonjs" },
      jsc: { target: "es2023", parser: { syntax: "typescript", decorators: true } },
    }).code;
  } catch {
    return "";
  }
}

/** Such as `_hybrid=require("hybrid")`, after which the code reads `_hybrid.App`. */
const requirePattern = /(?:(\w+)=(?:\/\*#__PURE__\*\/_interop\w+\()?)?\brequire\("([^"]+)"\)/g;

function importsOf(file: string): readonly Pick<CodeImport, "specifier" | "names">[] {
  const code = runningCode(file);
  return [...code.matchAll(requirePattern)].map(([, variable, specifier = ""]) => {
    const uses =
      variable === undefined ? [] : code.matchAll(RegExp(`\\b${variable}\\.(\\w+)`, "g"));
    return { specifier, names: [...uses].map(([, name = ""]) => name) };
  });
}

const sourceAt = (directory: string, name: string): string | undefined =>
  ["", ".ts", ".js", ".json", "/index.ts", "/index.js"]
    .map((end) => name + end)
    .find((file) => {
      const whole = path.join(directory, file);
      return existsSync(whole) && statSync(whole).isFile();
    });

/** By the path of each file that the program loads. */
export function projectImports(directory: string): ReadonlyMap<string, readonly CodeImport[]> {
  const isClone = existsSync(path.join(directory, "components", "hybridCluster", "index.ts"));
  const modules = publicModules();
  const found = new Map<string, readonly CodeImport[]>();
  // A Set also iterates over what the loop adds.
  const files = new Set(entries.filter((file) => existsSync(path.join(directory, file))));
  for (const file of files) {
    const imports = importsOf(path.join(directory, file)).flatMap((used): CodeImport[] => {
      const { specifier } = used;
      if (/^hybrid(\/|$)/.test(specifier))
        return [{ ...used, module: specifier, exists: modules.includes(specifier) }];
      if (!specifier.startsWith(".")) return [];
      const target = path.posix.join(path.posix.dirname(file), specifier);
      const source = sourceAt(directory, target);
      const inner = withoutAliasFolder(target);
      if (isClone && ofClone.test(inner)) {
        const module = inner === "api" ? "hybrid" : `hybrid/${inner}`;
        return [{ ...used, module, exists: source !== undefined }];
      }
      if (source !== undefined) files.add(source);
      return [];
    });
    found.set(file, imports);
  }
  return found;
}
