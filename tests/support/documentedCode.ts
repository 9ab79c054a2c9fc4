import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { root } from "./engine";

/** In an example: where the following examples of its page belong. */
const placeholder = "// The examples below go here.";

const pages = (): readonly string[] => [
  "README.md",
  "policies/README.md",
  ...readdirSync(path.join(root, "docs"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md"))
    .map((name) => path.join("docs", name)),
];

/** The TypeScript of a page as complete versions of `custom/index.ts`. */
function modulesOf(page: string): readonly string[] {
  const text = readFileSync(path.join(root, page), "utf8");
  const blocks = [...text.matchAll(/^```(?:ts|typescript)\n([\s\S]*?)^```$/gm)];
  const examples = blocks.map(([, code = ""]) => code);
  const frame = examples.findIndex((code) => code.includes(placeholder));
  if (frame === -1) return examples;
  const parts = examples.slice(frame + 1).join("\n");
  return examples.slice(0, frame + 1).map((code) => code.replace(placeholder, () => parts));
}

/** A folder `custom` that runs every TypeScript example of the manual: its files by path. */
export function documentedCustomFolder(): Readonly<Record<string, string>> {
  const modules = pages().flatMap((page) =>
    modulesOf(page).map((code, index) => ({
      name: `${page.replaceAll(/\W/g, "_")}${index}`,
      code,
    })),
  );
  const index = [
    'import type { CustomContext } from "hybrid";',
    ...modules.map(({ name }) => `import ${name} from "./${name}";`),
    "export default (context: CustomContext) => ({",
    ...modules.map(({ name }) => `  ${name}: ${name}(context) ?? {},`),
    "});",
  ];
  return {
    ...Object.fromEntries(modules.map(({ name, code }) => [`custom/${name}.ts`, code])),
    "custom/index.ts": index.join("\n"),
  };
}

/** The manual's program that uses the components alone. */
export function documentedProgram(): string {
  const page = "docs/pulumi/custom-code.md";
  const text = readFileSync(path.join(root, page), "utf8");
  const [, code] = /^```ts title=index\.ts\n([^]*?)^```$/m.exec(text) ?? [];
  if (code === undefined) throw new Error(`${page}: has no example of index.ts`);
  return code;
}
