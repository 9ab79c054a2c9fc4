import { readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../base/root";

/** The content of a page's first code block in a language that contains a text. */
export function pageBlock(page: string, language: string, text = ""): string {
  const block = readFileSync(path.join(root, page), "utf8")
    .split(`\`\`\`${language}\n`)
    .slice(1)
    .map((rest) => rest.split("```")[0] ?? "")
    .find((content) => content.includes(text));
  if (block === undefined) throw new Error(`${page}: has no ${language} block with '${text}'`);
  return block;
}

export const readmeBlock = (language: string, text = ""): string =>
  pageBlock("README.md", language, text);

export const readmeStackFile = (): string => readmeBlock("yaml", "hybrid:cluster:");
