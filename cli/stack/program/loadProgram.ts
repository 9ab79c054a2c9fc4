// @lazyImports
import { existsSync, readFileSync } from "node:fs";
import { createRequire, findPackageJSON, registerHooks } from "node:module";
import path from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { constants, runInThisContext } from "node:vm";
import { transformSync } from "@swc/core";
import { type Json, textAt } from "../../../base/json";
import { packageDirectory } from "../../../base/root";

const isOwnTypeScript = (url: string): boolean =>
  /^file:.*\.m?ts$/.test(url) && !url.includes("/node_modules/");

/** Lets Node import TypeScript as Pulumi does: `./nodes.js` means `./nodes.ts`, and an import of a type needs no mark. */
function importTypeScript(): void {
  registerHooks({
    resolve: (specifier, context, next) => {
      const source = specifier.replace(/^(\..*\.m?)js$/, "$1ts");
      const hasSource = source !== specifier && existsSync(new URL(source, context.parentURL));
      return next(hasSource ? source : specifier, context);
    },
    load: (url, context, next) => {
      // The loader of `start.js` handles `require`.
      if (!isOwnTypeScript(url) || !context.conditions.includes("import"))
        return next(url, context);
      const filename = fileURLToPath(url);
      const jsc = { target: "es2023", parser: { syntax: "typescript", decorators: true } } as const;
      const { code } = transformSync(readFileSync(filename, "utf8"), {
        swcrc: false,
        filename,
        jsc,
      });
      return { format: "module", source: code, shortCircuit: true };
    },
  });
}

/** Our own loader turns each `import()` of the sources into `require`, which cannot wait for a top-level `await`. */
const importModule = (file: string): Promise<{ readonly default?: unknown }> =>
  runInThisContext(`import(${JSON.stringify(pathToFileURL(file))})`, {
    importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
  }) as Promise<object>;

function isEsModule(file: string): boolean {
  const manifest = findPackageJSON(pathToFileURL(file));
  const type = manifest && textAt(JSON.parse(readFileSync(manifest, "utf8")) as Json, "type");
  return /\.m[jt]s$/.test(file) || type === "module";
}

/** Runs the entry of a Pulumi program, and the function that it exports. It checks no types. */
export async function loadProgram(file: string): Promise<void> {
  let exported: unknown;
  if (isEsModule(file)) {
    importTypeScript();
    ({ default: exported } = await importModule(file));
  } else {
    const load = createRequire(file);
    // It has started this process. In a project of `hybrid init`, it is also the entry that loads `index.ts`.
    Reflect.deleteProperty(load.cache, path.join(packageDirectory, "start.js"));
    exported = load(file);
  }
  if (typeof exported === "function") await (exported as () => unknown)();
}
