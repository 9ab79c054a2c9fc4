import { statSync } from "node:fs";
import path from "node:path";
import { importProblem } from "./imports.mts";

/* The rule `hybrid/layers` of Oxlint. It resolves each relative import, and asks `importProblem`. */

const root = path.join(import.meta.dirname, "..", "..");

/** An import or an export, as Oxlint parses it. */
interface Statement {
  readonly source?: { readonly value?: unknown } | null;
  readonly importKind?: string;
  readonly exportKind?: string;
}

interface Context {
  readonly filename: string;
  report(problem: { readonly node: Statement; readonly message: string }): void;
}

/** The TypeScript file of a module, relative to the root. The compiler reports one that does not exist. */
function fileOf(module: string): string {
  const isFolder = statSync(`${module}.ts`, { throwIfNoEntry: false }) === undefined;
  return path.relative(root, isFolder ? path.join(module, "index.ts") : `${module}.ts`);
}

function create(context: Context): Readonly<Record<string, (node: Statement) => void>> {
  const from = path.relative(root, context.filename);
  const check = (node: Statement): void => {
    const name = node.source?.value;
    if (typeof name !== "string" || !name.startsWith(".")) return;
    const to = fileOf(path.resolve(path.dirname(context.filename), name));
    const isType = (node.importKind ?? node.exportKind) === "type";
    const message = importProblem({ from, to, isType });
    if (message !== undefined) context.report({ node, message });
  };
  return {
    ImportDeclaration: check,
    ImportExpression: check,
    ExportNamedDeclaration: check,
    ExportAllDeclaration: check,
  };
}

export default { meta: { name: "hybrid" }, rules: { layers: { create } } };
