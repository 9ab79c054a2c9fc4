/* Forms of YAML with what gopkg.in/yaml.v3 makes of them. tests/engine/stackSyntax.test.ts asks the engine. */

/** A stack file whose fourth line begins with `line`. */
export const withLine = (line: string): string =>
  `config:\n  hybrid:helmValues:\n    cilium:\n      ${line}\n`;

type Form = readonly [name: string, text: string, message: RegExp];

/** Stack files that a parser of YAML 1.2 accepts, and the engine does not. */
export const refusedForms: readonly Form[] = [
  [
    "a URL with a query in a flow map",
    withLine("a: {URL: http://x/?a=b}"),
    /^line 4: hybrid:helmValues\.cilium\.a\.URL: .*unquoted \? .*got "http:\/\/x\/\?a=b"\. Fix: put the text in quotes$/,
  ],
  ["a question mark in a flow list", withLine("a: [why?]"), /^line 4: .*unquoted \? /],
  ["a leading colon in a flow list", withLine("a: [--listen, :8080]"), /^line 4: .*begins with :/],
  ["a leading ! in a flow map", withLine("a: {b: !word}"), /^line 4: .*begins with !/],
  [
    "a flow key of two lines",
    withLine("a: {b\n        c: d}"),
    /^line 4: .*does not end in its line/,
  ],
  ["an escaped slash", withLine('a: "b\\/c"'), /^line 4: .*the escape \\\//],
  ["an escaped surrogate pair", withLine('a: "\\ud83d\\ude00"'), /^line 4: .*the escape \\ud83d/],
  ["a control character in a comment", withLine("a: b # \u001b"), /^line 4: .*U\+001B/],
  ["a line separator in a comment", withLine("a: b # c\u2028d"), /^line 4: .*U\+2028/],
  ["a dot in an anchor", withLine("a: &my.base b"), /^line 4: .*name of an anchor/],
  ["a tab in an empty line", withLine("a: b\n\t\n      c: d"), /^line 5: .*a tab/],
  ["a tab before a comment", withLine("a: [b]\n\t# c"), /^line 5: .*a tab/],
  ["a tab after a dash", withLine("a:\n      -\tb"), /^line 5: .*a tab/],
  ["a block that begins with a tab", withLine("a: |\n        \tb"), /^line 4: .*begins with a tab/],
  ["quoted lines that begin with a tab", withLine('a: "\\tb\\nc"'), /^line 4: .*begins with a tab/],
  ["a template without quotes", withLine("a: {{ name }}"), /^line 4: .*a map or a list as a key/],
  ["an empty key", withLine("a: b\n      : c"), /^line 5: .*an empty key/],
  ["infinity", withLine("a: .inf"), /^line 4: .*a number that JSON does not have/],
  ["a value of another type than its tag", withLine("a: !!int b"), /^line 4: .*as !!int/],
  ["a key with two colons", "config:\n  hybrid:dns:zones: []\n", /^line 2: .*several colons/],
  ["a number as a top-level key", "config: {}\n1: a\n", /^line 2: .*top level/],
  ["the directive of YAML 1.2", "%YAML 1.2\n---\nconfig: {}\n", /^line 1: .*%YAML/],
  [
    "a merge key without *",
    withLine("a: [&d {b: c}, {<<: d}]"),
    /^line 4: .*got d\. Fix: write \*d$/,
  ],
  ["an alias inside its anchor", withLine("a: &b [*b]"), /^line 4: \*b is inside its own anchor/],
];

/** Similar forms that the engine reads. Each is the value of a key. */
export const acceptedForms: readonly string[] = [
  "http://x/?a=b",
  '{URL: "http://x/?a=b", b: http://x:80/a#b}',
  ":8080",
  '"a\\\\/b\\u00e9\\x7f\\u2028 <&>"',
  "&my_base-1 {b: 1}",
  "{<<: [*my_base-1, {c: 2}], d: 3}",
  "b\t# c",
  "b\n       \t",
  "[\n        \tb]",
  "[b]\n# c\n\t# d",
  "|\n        b\n        \tc",
  "|2\n        \tb \n        c",
  "!!str 1.10",
  "!!int '5'",
  "!!binary aGk=",
  "[.1_0, 1e999, -1e999, 0x1F, 0o7, 1_000, True, ~, yes]",
  "{404: b, true: c}",
];

/** One stack file with all of `acceptedForms`. */
export const acceptedFile = withLine(
  acceptedForms.map((form, index) => `k${index}: ${form}`).join("\n      "),
);
