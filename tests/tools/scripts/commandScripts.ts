import { readFileSync } from "node:fs";
import path from "node:path";
import ts from "typescript";
import { root } from "../../../base/root";
import { type Script, scriptsOfCommand } from "./renderedScripts";

/*
 * Finds the scripts that commands put into Jobs and `kubectl exec`, in their sources. A script is what follows
 * `"sh", "-c"` in a list or a call, the value of a property `script`, or a name that ends in `Script`.
 */

const mayHaveScript = /Script\b|\bscript:|"-e?c"/;

/** Stands for each local variable of a function. It has every property, and its text is `value`. */
const anyValue: unknown = new Proxy(() => anyValue, {
  get: (_target, key) => {
    if (key === Symbol.iterator) return () => ["value"].values();
    return key === Symbol.toPrimitive ? () => "value" : anyValue;
  },
});

interface Candidate {
  /** The shell and its option, if the source names them. */
  readonly shell?: readonly string[];
  readonly expression: ts.Node;
}

function itemsOf(node: ts.Node): readonly ts.Expression[] {
  if (ts.isArrayLiteralExpression(node)) return node.elements;
  return ts.isCallExpression(node) ? node.arguments : [];
}

function candidatesAt(node: ts.Node): readonly Candidate[] {
  const list = itemsOf(node);
  const words = list.map((word) => (ts.isStringLiteral(word) ? word.text : ""));
  const inList = list.flatMap((expression, index) => {
    const shell = words.slice(Math.max(0, index - 2), index);
    return /^(\/bin\/)?(ba)?sh -e?c$/.test(shell.join(" ")) ? [{ shell, expression }] : [];
  });
  if (inList.length > 0) return inList;
  if (ts.isPropertyAssignment(node) && node.name.getText() === "script") {
    return [{ expression: node.initializer }];
  }
  if (!ts.isIdentifier(node) || !/^[a-z]\w*Script$/.test(node.text)) return [];
  const { parent } = node;
  if (!ts.isCallExpression(parent) || parent.expression !== node) return [{ expression: node }];
  // Such a call does something with a script, and must not run here.
  const acts = [ts.isAwaitExpression, ts.isExpressionStatement, ts.isReturnStatement];
  return acts.some((is) => is(parent.parent)) ? [] : [{ expression: parent }];
}

const nodesIn = (node: ts.Node): readonly ts.Node[] => {
  const nodes = [node];
  node.forEachChild((child) => void nodes.push(...nodesIn(child)));
  return nodes;
};

/** The value of each expression at the end of its module, which has the private constants too. */
function evaluate(source: ts.SourceFile, expressions: readonly ts.Node[]): readonly unknown[] {
  const values = `export const scriptValues = [${expressions.map((node) => node.getText()).join(", ")}];`;
  const { outputText } = ts.transpileModule(`${source.text}\n${values}`, {
    compilerOptions: {
      module: ts.ModuleKind.CommonJS,
      target: ts.ScriptTarget.ES2023,
      esModuleInterop: true,
    },
  });
  const directory = path.dirname(source.fileName);
  const load = (name: string): unknown =>
    jest.requireActual(name.startsWith(".") ? path.join(directory, name) : name);
  const exported: { scriptValues?: readonly unknown[] } = {};
  const known: Readonly<Record<PropertyKey, unknown>> = {
    require: load,
    exports: exported,
    __dirname: directory,
  };
  // The module's own names hide this scope.
  const scope = new Proxy(known, {
    has: (_target, name) => name in known || !(name in globalThis),
    get: (_target, name) => (typeof name === "symbol" ? undefined : (known[name] ?? anyValue)),
  });
  // oxlint-disable-next-line typescript/no-implied-eval -- runs a module of this repository
  const run = new Function("scope", `with (scope) (() => {${outputText}\n})()`) as (
    scope: object,
  ) => void;
  run(scope);
  return exported.scriptValues ?? [];
}

/** @param file a TypeScript file, relative to the repository */
export function scriptsOfSource(file: string): readonly Script[] {
  const text = readFileSync(path.join(root, file), "utf8");
  if (!mayHaveScript.test(text)) return [];
  const source = ts.createSourceFile(path.join(root, file), text, ts.ScriptTarget.Latest, true);
  const nodes = nodesIn(source);
  const candidates = nodes.flatMap(candidatesAt);
  if (candidates.length === 0) return [];
  // A constant of a function is not visible at the end of the module.
  const definitionOf = ({ expression }: Candidate): ts.Node =>
    nodes
      .filter(ts.isVariableDeclaration)
      .findLast(({ name, end }) => end < expression.pos && name.getText() === expression.getText())
      ?.initializer ?? expression;
  const values = evaluate(source, candidates.map(definitionOf));
  return candidates.flatMap(({ shell, expression }, index) => {
    const script = values[index];
    if (typeof script !== "string") return [];
    const origin = `${file} ${expression.getText().split("\n")[0] ?? ""}`;
    const program = script.startsWith("import ") ? "python" : "sh";
    // The Jobs of the commands run in images with BusyBox.
    return scriptsOfCommand(
      origin,
      [...(shell ?? [program, "-c"]), script],
      shell ? "sh" : "busybox",
    );
  });
}
