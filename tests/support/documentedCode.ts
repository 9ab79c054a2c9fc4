import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { root } from "./engine";

/** In the first example of a page: where its other examples belong. */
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
  const [first, ...others] = blocks.map(([, code = ""]) => code);
  if (first === undefined) return [];
  return first.includes(placeholder)
    ? [first.replace(placeholder, () => others.join("\n"))]
    : [first, ...others];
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
    'import type { CustomContext } from "../components/custom";',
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
