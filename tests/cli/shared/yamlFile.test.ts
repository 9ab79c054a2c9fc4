import { z } from "zod";
import { readYaml, schemaProblems } from "../../../cli/base/files/yamlFile";
import { expectedValue } from "../../../config/problems/expectedValue";
import { edited } from "../../config/problems/fixes/edits";

const text = "# größe\r\nname: zoë\r\nsize: 3\r\n";
const withMark = Buffer.from(`\uFEFF${text}`, "utf16le");

describe("a YAML file", () => {
  it.each([
    { encoding: "UTF-8", bytes: Buffer.from(text) },
    { encoding: "UTF-8 with a byte order mark", bytes: Buffer.from(`\uFEFF${text}`) },
    { encoding: "UTF-16 of PowerShell", bytes: withMark },
    { encoding: "UTF-16 in big-endian order", bytes: Buffer.from(withMark).swap16() },
    { encoding: "UTF-8 with old Mac line ends", bytes: Buffer.from(text.replaceAll("\n", "")) },
  ])("can be encoded in $encoding", ({ bytes }) => {
    const { value, problems, lineOf } = readYaml(bytes);
    expect({ value, problems }).toEqual({ value: { name: "zoë", size: 3 }, problems: [] });
    expect(lineOf(["size"])).toBe(3);
  });

  it("can contain comments in another encoding", () => {
    const { value, problems } = readYaml(Buffer.from("# größe\nsize: 3 # größe", "latin1"));
    expect({ value, problems }).toEqual({ value: { size: 3 }, problems: [] });
  });

  it.each([
    { encoding: "Latin-1", bytes: Buffer.from("name: a\nplace: zoë", "latin1"), line: 2 },
    {
      encoding: "UTF-16 without a byte order mark",
      bytes: Buffer.from("a: b", "utf16le"),
      line: 1,
    },
  ])("in $encoding is rejected with the cause", ({ bytes, line }) => {
    expect(readYaml(bytes).problems).toEqual([
      `line ${line}: expected UTF-8, got another encoding. Fix: save the file as UTF-8`,
    ]);
  });

  it.each([
    { content: "a: 1\nb: [", line: 2 },
    { content: "a: 1\n\tb: 2", line: 2 },
    { content: "a: *name", line: 1 },
  ])("with the syntax error in $content is rejected with its line", ({ content, line }) => {
    const { problems, value } = readYaml(Buffer.from(content));
    expect(problems[0]).toMatch(new RegExp(`^line ${line}: invalid YAML: .*\\. Fix: `));
    expect(value).toBeUndefined();
  });

  it("that was copied with its code fence is rejected with the cause", () => {
    expect(readYaml(Buffer.from("```yaml\na: 1\n```\n")).problems.join()).toContain("code fence");
  });

  it("can spell numbers and dates as a stack file does", () => {
    const { value } = readYaml(Buffer.from("[1_000, 030, 2026-1-3]"));
    expect(value).toEqual([1_000, 30, "2026-01-03"]);
  });

  it("keeps a no-break space in a text, and is rejected with one after a key", () => {
    expect(readYaml(Buffer.from("- reason: a\u00a0b")).value).toEqual([{ reason: "a\u00a0b" }]);
    expect(readYaml(Buffer.from("- reason:\u00a0a")).problems).toEqual([
      "line 1 contains a no-break space. Fix: replace it by a space",
    ]);
  });

  it("with a duplicate key still has a value to validate", () => {
    const { problems, value } = readYaml(Buffer.from("a: 1\nb: 2\na: 3\n"));
    expect(problems).toEqual([expect.stringMatching(/^line 3: a: is set twice, also in line 1/)]);
    expect(value).toMatchObject({ b: 2 });
  });
});

describe("the problems of a value", () => {
  const schema = z.strictObject({
    count: z.int().min(1).optional(),
    level: z.enum(["low", "high"]).optional(),
    list: z.array(z.strictObject({ name: z.string() })).default([]),
  });
  const problemsOf = (content: string): readonly string[] => {
    const file = readYaml(Buffer.from(content));
    const { error } = schema.safeParse(file.value, { error: expectedValue });
    return schemaProblems(schema, file, error?.issues ?? [], { name: "choose a name" });
  };

  it.each([
    ["count: 0", "line 1: count: expected at least 1, got 0. Fix: set it to at least 1"],
    ['count: "3"', 'line 1: count: expected a number, got "3". Fix: write 3 without quotes'],
    ["\nlevel: High", 'line 2: level: expected one of low, high, got "High". Fix: write high'],
    [
      "Count: 3",
      "line 1: Count: unknown key, expected one of count, level, list. Fix: rename it to count",
    ],
    [
      "list:\n  - name: a\n  - nme: b",
      "line 3: list[1].name: expected a string, got nothing. Fix: choose a name",
    ],
    ["- a", 'line 1: expected a map, got ["a"]. Fix: set it to a map'],
  ])("in %j name line, value and fix", (content, problem) => {
    expect(problemsOf(content)).toContain(problem);
  });

  it.each([
    ["count: 0", "count: 1"],
    ['count: "3"', "count: 3"],
    ["cuont: 3", "count: 3"],
    ["level: High", "level: high"],
    ["count: 3\nCount: 4", "count: 3"],
    ["count: 3\ncount: 4", "count: 3"],
    ["count: 3\nsize: 4", "count: 3"],
  ])("in %j are gone after the printed edit", (faulty, valid) => {
    const content = `list: []\n${faulty}\n`;
    const [problem = ""] = [...readYaml(Buffer.from(content)).problems, ...problemsOf(content)];
    const [, line, fix = ""] = /^line (\d+): .* Fix: (.*)$/.exec(problem) ?? [];
    const result = edited(content, Number(line), fix);
    expect([result, ...problemsOf(result)]).toEqual([`list: []\n${valid}\n`]);
  });

  it("do not contain private keys and passwords", () => {
    const [problem = ""] = problemsOf(
      "level: [AGE-SECRET-KEY-1ABC, ':s3,secret_access_key=ABC:b']",
    );
    expect(problem).toContain("***");
    expect(problem).not.toContain("ABC");
  });
});
