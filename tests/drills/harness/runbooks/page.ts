import { readdirSync } from "node:fs";
import path from "node:path";
import { root } from "../../../../base/root";
import { pageText } from "../../../support/readme";

const runbookDirectory = path.join(root, "docs", "runbooks");

/** A fenced block of a runbook. */
export interface Block {
  /** `nodes.md:22` */
  readonly place: string;
  readonly language: string;
  /** The rest of the info string, which says how the commands are tested: `docs/development/drills.md`. */
  readonly info: string;
  readonly content: string;
  /** The drill that runs the commands, and their name: `lose-vps#look`. */
  readonly step?: string;
}

/** File names of all runbooks, without the index. */
export const pages = (): readonly string[] =>
  readdirSync(runbookDirectory).filter((file) => file.endsWith(".md") && file !== "README.md");

/** @param page a path from the folder of the runbooks, which can end with the anchor of a section */
export const textOf = (page: string): string => pageText(`docs/runbooks/${page}`);

export function blocksOf(page: string): readonly Block[] {
  const text = textOf(page);
  return [...text.matchAll(/^( *)```(\w*) *(.*)\n([\s\S]*?)\n? *```$/gm)].map((found) => {
    const [, indent = "", language = "", info = "", content = ""] = found;
    const step = /^drill=([a-z-]+#[a-z-]+)$/.exec(info)?.[1];
    return {
      place: `${page}:${text.slice(0, found.index).split("\n").length}`,
      language,
      info,
      content: content.replaceAll(new RegExp(`^${indent}`, "gm"), ""),
      ...(step !== undefined && { step }),
    };
  });
}

const allBlocks = (): readonly Block[] =>
  [
    ...pages(),
    "../pulumi/components.md",
    "../pulumi/deploy.md",
    "../features/inference.md",
  ].flatMap(blocksOf);

/** Every step that a drill has to run. */
export const stepsLeftTo = (drill: string): readonly string[] =>
  allBlocks().flatMap(({ step }) => (step?.startsWith(`${drill}#`) ? [step] : []));

/**
 * @param step such as `lose-vps#look`
 * @returns the commands of the step
 * @throws Error if no runbook has it
 */
export function stepOf(step: string): string {
  const found = allBlocks().find((block) => block.step === step);
  if (found === undefined) throw new Error(`docs/runbooks: no page has the step '${step}'`);
  return found.content;
}
