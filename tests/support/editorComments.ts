import { readFileSync } from "node:fs";
import path from "node:path";
import ts from "typescript";

/* What an editor shows for the arguments of the components, in a project that imports "hybrid". */

/** The types of the arguments, and a program in which each `^` marks a key for the mouse pointer. */
const marked = `
import { App, type AppArgs, HybridCluster, type HybridClusterInputs, TalosNode, type WorkerArgs } from "hybrid";

export declare const settings: HybridClusterInputs["settings"];
export declare const secrets: HybridClusterInputs["secrets"];
export declare const node: WorkerArgs["node"];
export declare const app: AppArgs["app"];
export declare const appArguments: { [Key in keyof AppArgs]: string };

const cluster = new HybridCluster("demo", {
  ^settings: {
    ^cluster: { name: "demo", gate: { ^timeoutSeconds: 60 } },
    certificates: { ^email: "admin@example.org" },
    nodes: [{ name: "cp", ^role: "controlplane", ^site: "vps", ^serverType: "cpx31" }],
    apps: [{ name: "blog", ^database: "postgres", secrets: { KEY: { ^generate: 32 } } }],
    ^postgres: {},
  },
  ^secrets: { ^hcloudToken: "token" },
});
new TalosNode("worker", {
  cluster,
  ^node: { name: "worker", role: "worker", site: "home", address: "10.0.0.9", cores: 2, memoryMiB: 4096, ^systemDiskGiB: 80 },
});
new App("wiki", { settings: cluster.settings, ^app: { name: "wiki", ^cpuCores: 1 } });
`;

export interface EditorView {
  /** The comment of each key below the arguments, by its path. The variants of a map each have their own entry. */
  readonly comments: readonly (readonly [path: string, comment: string])[];
  /** The comment that appears above each marked key. */
  readonly hovers: Readonly<Record<string, string>>;
  readonly errors: readonly string[];
}

const textOf = (parts?: ts.SymbolDisplayPart[], tags: readonly ts.JSDocTagInfo[] = []): string =>
  [
    ts.displayPartsToString(parts),
    ...tags.map(({ name, text }) => `@${name} ${ts.displayPartsToString(text)}`),
  ].join(" ");

function commentsBelow(checker: ts.TypeChecker, type: ts.Type, at: string): EditorView["comments"] {
  if (type.isUnion()) return type.types.flatMap((variant) => commentsBelow(checker, variant, at));
  // The members of an Output or a Promise are no settings.
  const isMap = type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection);
  if (!isMap || type.getProperty("apply") || type.getProperty("then")) return [];
  const entry = type.getNumberIndexType() ?? type.getStringIndexType();
  if (entry !== undefined) return commentsBelow(checker, entry, `${at}[]`);
  return type
    .getProperties()
    .flatMap((key) => [
      [
        `${at}.${key.name}`,
        textOf(key.getDocumentationComment(checker), key.getJsDocTags(checker)),
      ] as const,
      ...commentsBelow(checker, checker.getTypeOfSymbol(key), `${at}.${key.name}`),
    ]);
}

function serviceFor(project: string, file: string, text: string): ts.LanguageService {
  const { config } = ts.readConfigFile(path.join(project, "tsconfig.json"), (name) =>
    ts.sys.readFile(name),
  ) as { config: object };
  const { options } = ts.parseJsonConfigFileContent({ ...config, include: [] }, ts.sys, project);
  return ts.createLanguageService({
    ...ts.sys,
    useCaseSensitiveFileNames: () => true,
    getCurrentDirectory: () => project,
    getCompilationSettings: () => ({ ...options, types: ["node"] }),
    getDefaultLibFileName: ts.getDefaultLibFilePath,
    getScriptFileNames: () => [file],
    getScriptVersion: () => "1",
    getScriptSnapshot: (name) =>
      ts.ScriptSnapshot.fromString(name === file ? text : readFileSync(name, "utf8")),
  });
}

/** Asks the language service of TypeScript, as an editor does. */
export function editorView(project: string): EditorView {
  const file = path.join(project, "inEditor.ts");
  const service = serviceFor(project, file, marked.replaceAll("^", " "));
  const program = service.getProgram();
  const source = program?.getSourceFile(file);
  if (program === undefined || source === undefined) throw new Error(`${file} was not compiled`);
  const checker = program.getTypeChecker();
  const declared = checker.getSymbolAtLocation(source);
  const hovers = [...marked.matchAll(/\^(\w+)/g)].map(({ 1: key = "", index }) => {
    const shown = service.getQuickInfoAtPosition(file, index + 1);
    return [key, textOf(shown?.documentation, shown?.tags)] as const;
  });
  return {
    comments: (declared ? checker.getExportsOfModule(declared) : []).flatMap((symbol) =>
      commentsBelow(checker, checker.getTypeOfSymbol(symbol), symbol.name),
    ),
    hovers: Object.fromEntries(hovers),
    errors: service
      .getSemanticDiagnostics(file)
      .map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, "\n")),
  };
}

/** The keys without a description. A default alone is none. */
export const unexplained = ({ comments, hovers }: EditorView): readonly string[] =>
  [...comments, ...Object.entries(hovers)]
    .filter(([, comment]) => comment.replace(/@default .*/, "").trim() === "")
    .map(([key]) => key);
