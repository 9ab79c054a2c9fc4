import { readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../base/root";

/** The anchor that GitHub derives from the text of a heading. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, "")
    .replaceAll(" ", "-");

/** The headings of a page. A line in a code block is no heading. */
export const headingsOf = (text: string) =>
  [...text.matchAll(/^( *)```[^]*?^\1```$|^(#+) (.+)$/gm)].flatMap(
    ({ 2: marks, 3: title = "", index }) =>
      marks === undefined ? [] : [{ level: marks.length, anchor: anchorOf(title), index }],
  );

/**
 * @param link a page's path from the root. With an anchor, it names one section and its subsections
 * @throws Error if the page has no such section
 */
export function pageText(link: string): string {
  const [page = "", anchor] = link.split("#");
  const text = readFileSync(path.join(root, page), "utf8");
  if (anchor === undefined) return text;
  const headings = headingsOf(text);
  const start = headings.find((heading) => heading.anchor === anchor);
  if (start === undefined) throw new Error(`${page}: has no section '${anchor}'`);
  const end = headings.find(({ level, index }) => index > start.index && level <= start.level);
  return text.slice(start.index, end?.index);
}

/** The steps of Getting started, without the details that follow them. */
export const gettingStartedSteps = (): string =>
  pageText("docs/start/getting-started.md").split("\n## Deploy your cluster\n")[0] ?? "";

/** The content of a page's first code block in a language that contains a text. */
export function pageBlock(page: string, language: string, text = ""): string {
  const block = pageText(page)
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
