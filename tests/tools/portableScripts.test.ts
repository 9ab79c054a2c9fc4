import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { root } from "../../config/root";

/** What Bash 3.2 lacks, each with an example. EPOCHREALTIME also has the decimal separator of the locale. */
const newerFeatures: readonly (readonly [RegExp, string])[] = [
  [/\b(EPOCHREALTIME|EPOCHSECONDS|BASHPID|SRANDOM)\b/, "start=$EPOCHREALTIME"],
  [/\b(mapfile|readarray|coproc|globstar|lastpipe|inherit_errexit)\b/, "mapfile lines"],
  [/\b(declare|local) -\w*[Agnlu]/, "declare -A table"],
  [/\$\{\w+(\^|,|@[A-Za-z]\}|\[-\d)/, "${name,,}"],
  [/\$\{\w+:\d+:-\d/, "${list:1:-1}"],
  [/\{\w+\}[<>]/, "exec {file}>log"],
  [/\|&|&>>|;;?&/, "make |& tee"],
  [/\bwait -n|\[\[ -v /, "wait -n"],
  [/\bread\b[^;|]* -[tN]/, "read -r -t 1"],
];

const scripts = readdirSync(path.join(root, "tools"), { recursive: true, encoding: "utf8" })
  .filter((name) => name.endsWith(".sh"))
  .map((name) => `tools/${name}`);

it("recognizes each feature", () => {
  expect(newerFeatures.filter(([pattern, example]) => !pattern.test(example))).toEqual([]);
});

it.each([...scripts, ".ci/run", "Makefile"])("%s uses no feature of Bash 4 or 5", (name) => {
  const lines = readFileSync(path.join(root, name), "utf8").split("\n");
  expect(lines.filter((line) => newerFeatures.some(([pattern]) => pattern.test(line)))).toEqual([]);
});
