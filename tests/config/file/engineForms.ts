/* Forms of YAML with what gopkg.in/yaml.v3 makes of them. tests/engine/stackSyntax.test.ts asks the engine. */

/** A stack file whose fourth line begins with `line`. */
export const withLine = (line: string): string =>
  `config:\n  hybrid:helmValues:\n    cilium:\n      ${line}\n`;

type Form = readonly [name: string, text: string, message: RegExp];

/** Valid YAML 1.2 that the engine's parser rejects, with the fix that `checkWithEngine` prints. */
export const unparsedForms: readonly Form[] = [
  [
    "a URL with a query in a flow map",
    withLine("a: {URL: http://x/?a=b}"),
    /Fix: put the texts there in quotes/,
  ],
  [
    "a leading colon in a flow list",
    withLine("a: [--listen, :8080]"),
    /Fix: put the texts there in quotes/,
  ],
  ["a flow key of two lines", withLine("a: {b\n        c: d}"), /one key in each line$/],
  ["an empty key", withLine("a: b\n      : c"), /one key in each line$/],
  ["an escaped slash", withLine('a: "b\\/c"'), /Fix: write the character itself/],
  ["an escaped surrogate pair", withLine('a: "\\ud83d\\ude00"'), /Fix: write the character itself/],
  ["a control character in a comment", withLine("a: b # \u001b"), /Fix: remove the invisible/],
  ["a tab in an empty line", withLine("a: b\n\t\n      c: d"), /Fix: remove the tabs/],
  ["a tab before a comment", withLine("a: [b]\n\t# c"), /Fix: remove the tabs/],
  ["a tab after a dash", withLine("a:\n      -\tb"), /Fix: remove the tabs/],
  ["a template without quotes", withLine("a: {{ name }}"), /Fix: .*"\{\{ name \}\}"/],
  ["a value of another type than its tag", withLine("a: !!int b"), /Fix: remove the tag/],
  ["the directive of YAML 1.2", "%YAML 1.2\n---\nconfig: {}\n", /Fix: remove the line with %YAML/],
];

/** Stack files that the engine cannot read, and that `parseStackFile` rejects. */
export const refusedForms: readonly Form[] = [
  ["a leading ! in a flow map", withLine("a: {b: !word}"), /^line 4: .*begins with !/],
  ["a line separator in a comment", withLine("a: b # c\u2028d"), /^line 4: .*U\+2028/],
  ["a dot in an anchor", withLine("a: &my.base b"), /^line 4: .*name of an anchor/],
  ["a block that begins with a tab", withLine("a: |\n        \tb"), /^line 4: .*begins with a tab/],
  ["quoted lines that begin with a tab", withLine('a: "\\tb\\nc"'), /^line 4: .*begins with a tab/],
  ["infinity", withLine("a: .inf"), /^line 4: .*a number that JSON does not have/],
  ["a key with two colons", "config:\n  hybrid:dns:zones: []\n", /^line 2: .*several colons/],
  ["a number as a top-level key", "config: {}\n1: a\n", /^line 2: .*top level/],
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
