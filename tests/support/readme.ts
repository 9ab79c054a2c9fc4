import { readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../config/base/root";

export const readme = readFileSync(path.join(root, "README.md"), "utf8");

/** The content of the README's first code block in a language that contains a text. */
export const readmeBlock = (language: string, text = ""): string =>
  readme
    .split(`\`\`\`${language}\n`)
    .slice(1)
    .map((rest) => rest.split("```")[0] ?? "")
    .find((block) => block.includes(text)) ?? "";
