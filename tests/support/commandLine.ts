import { commands } from "../../cli/commandLine/commands";
import { parseCommandLine } from "../../cli/base/command/parser";

/** Parses the words after `hybrid`, and collects what the parser prints. */
export function parseWords(words: readonly string[]) {
  const printed = { stdout: "", stderr: "" };
  const parsed = parseCommandLine(commands, words, {
    version: "1.2.3",
    print: (text) => (printed.stdout += text),
    printError: (text) => (printed.stderr += text),
  });
  return { parsed, ...printed };
}

/** The words of a command line, without quotes, up to its first operator or comment. */
export const wordsOf = (line: string): readonly string[] =>
  [...line.replace(/ (#|&&|\|+|;|(<|>>?) |2>).*/, "").matchAll(/(?:"[^"]*"|<[^>]*>|[^\s"])+/g)].map(
    ([word]) => word.replaceAll('"', ""),
  );
