import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { commands } from "../../../cli/commandLine/commands";
import { root } from "../../../base/root";
import { parseWords, wordsOf } from "../../support/commandLine";

const texts = globSync(
  [
    "{README,CONTRIBUTING}.md",
    "*.yaml",
    "{docs,examples,policies}/**/*.{md,yml,yaml}",
    "{base,cli,components,config,lab,migrations,platform,policies,simulation,tests/drills}/**/*.ts",
  ],
  { cwd: root, exclude: (name) => /(^|\/)(node_modules|tests)$/.test(name) },
).map((file) => ({ file, text: readFileSync(path.join(root, file), "utf8") }));

const firstWords = [...new Set(commands.map(({ name }) => name.split(" ")[0]))].join("|");

/** In Markdown, all code that starts with `hybrid`. Elsewhere, a text may also be about a hybrid cluster. */
function commandsIn(file: string, text: string): readonly string[] {
  if (file.endsWith(".md")) {
    const blocks = text.match(/^ *```sh[^]*?```$/gm)?.join("\n") ?? "";
    return [
      ...(text.match(/(?<=`(\.\/)?)hybrid [^`]+(?=`)/g) ?? []),
      ...(blocks.replaceAll("\\\n", "").match(/(?<=(^ *|&& |\| )(\.\/)?)hybrid .*/gm) ?? []),
    ];
  }
  const withValues = text.replaceAll(/\$\{[^{}]*\}/g, "VALUE");
  const pattern = String.raw`(?<![\w/-])hybrid (${firstWords})(?![\w:-])("(\$\w+|\w+VALUE)"|[^'"\x60\\\n])*`;
  // A sentence goes on after the command.
  return (withValues.match(new RegExp(pattern, "g")) ?? []).map((line) =>
    line.replace(/([,;.:]( |$)|\$\{|\)).*/, ""),
  );
}

/** Prose may name a group, or a command without its argument. A computed part may be an option, or nothing. */
function problemOf(line: string): string | undefined {
  const words = wordsOf(line).slice(1);
  const isName = commands.some(({ name }) => name === words.join(" "));
  const { parsed, stderr } = parseWords(words);
  if (isName || parsed !== "invalid") return undefined;
  if (stderr.includes("missing required") && !words.some((word) => word.startsWith("-")))
    return undefined;
  if (stderr.includes("argument 'VALUE' is invalid")) return undefined;
  return line.endsWith("VALUE") ? problemOf(line.replace(/ ?VALUE$/, "")) : stderr.split("\n")[0];
}

const found = texts.flatMap(({ file, text }) =>
  commandsIn(file, text).map((line) => ({ file, line })),
);

it("every hybrid command in the docs and in messages parses", () => {
  const problems = found.flatMap(({ file, line }) => {
    const problem = problemOf(line);
    return problem === undefined ? [] : [`${file}: ${line}: ${problem}`];
  });
  expect(problems).toEqual([]);
  for (const extension of [".md", ".yml", ".ts"]) {
    expect(found.filter(({ file }) => file.endsWith(extension)).length).toBeGreaterThan(5);
  }
});

it.each([
  ["a.md", "Run `hybrid snapshot`."],
  ["a.md", "```sh\nhybrid doctor --stak mine # check\n```"],
  ["a.ts", "`Fix: hybrid recover STACK=${stack}`"],
  ["a.ts", "`Fix: run 'hybrid app restore ${app} --force', then wait`"],
])("finds the wrong command in %s: %s", (file, text) => {
  expect(commandsIn(file, text).map(problemOf)).toEqual([expect.stringMatching(/^error: /)]);
});
