import { readFileSync } from "node:fs";
import path from "node:path";
import type { Owner } from "../harness/owner";

/* Reads the verdict of `hybrid preview --summary <file>`. */

export const summaryFile = "summary.md";

/** Of the last preview. */
export const summaryOf = ({ project }: Owner): string =>
  readFileSync(path.join(project, summaryFile), "utf8");

export interface Finding {
  readonly rule: string;
  /** Its first line. */
  readonly message: string;
}

/** @param title "Violations" or "Advisories" */
export function findingsIn(summary: string, title: string): readonly Finding[] {
  const [section = ""] = summary.split(`\n### ${title}\n`)[1]?.split("\n### ") ?? [];
  const rules = section.matchAll(/^ {4}([\w-]+): .*\n((?: {6}.*\n)+)/gm);
  return [...rules].flatMap(([, rule = "", lines = ""]) => {
    const messages = lines.match(/(?<=^ {6})(?!Fix: |To allow it)\S.*/gm) ?? [];
    return messages.map((message) => ({ rule, message }));
  });
}
