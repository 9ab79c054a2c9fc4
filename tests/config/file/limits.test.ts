import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { readYaml } from "../../../cli/base/files/yamlFile";
import { readStackFile } from "../../../platform/stackFile/stackFile";
import { parseStackFile } from "../../../platform/stackFile/stackText";
import { withLine } from "./engineForms";

const list = (count: number, item: string): string => `[${Array(count).fill(item).join(",")}]`;

/** Each level is a list of nine aliases of the level before it. */
const aliasLevels = (levels: number): string =>
  withLine(
    Array.from(
      { length: levels },
      (_, level) => `a${level}: &a${level} ${list(9, level === 0 ? "x" : `*a${level - 1}`)}`,
    ).join("\n      "),
  );

const nested = (levels: number, inner = ""): string =>
  "[".repeat(levels) + inner + "]".repeat(levels);

describe.each<[string, (text: string) => unknown]>([
  ["a stack file", (text) => parseStackFile(text)],
  [
    "another YAML file",
    (text) => {
      const { problems } = readYaml(Buffer.from(text));
      if (problems.length > 0) throw new Error(problems.join("\n"));
    },
  ],
])("%s", (_kind, read) => {
  it.each([
    [
      "1 MiB of comments",
      `#${"x".repeat(1_048_576)}`,
      /^expected at most 1 MiB .*got 1,048,577 bytes\. Fix: /,
    ],
    [
      "aliases of aliases",
      aliasLevels(30),
      /^line 9: expected at most 100,000 keys and values, .*\*a4.* Fix: /,
    ],
    [
      "aliases of a long text",
      withLine(`a: &a ${"x".repeat(100_000)}\n      b: ${list(11, "*a")}`),
      /^line 5: expected at most 1 MiB, /,
    ],
    ["open brackets", withLine(`a: ${"[".repeat(200_000)}`), /^line 4: expected at most 64 levels/],
    ["lists in lists", `${"- ".repeat(200_000)}a`, /^line 1: expected at most 64 levels/],
    ["65 levels", `a: ${nested(64)}`, /^line 1: expected at most 64 levels/],
    [
      "depth through aliases",
      `a: &a ${nested(40)}\nb: ${nested(40, "*a")}`,
      /^line 2: expected at most 64 levels/,
    ],
  ])("with %s is rejected", (_name, text, message) => {
    expect(() => read(text)).toThrow(message);
  });

  it.each([
    ["64 levels", `a: ${nested(63, "b")}`],
    ["2,000 aliases of a small value", withLine(`a: &a b\n      c: ${list(2_000, "*a")}`)],
  ])("with %s is accepted", (_name, text) => {
    expect(() => read(text)).not.toThrow();
  });
});

it.each(["b", ""])("rejects more than 100,000 values %j before it builds them", (item) => {
  expect(() => parseStackFile(`a: ${list(100_002, item)}`)).toThrow(
    /^line 1: expected at most 100,000 keys and values, got more\. Fix: /,
  );
});

it("rejects a large stack file without reading it", () => {
  const root = mkdtempSync(path.join(tmpdir(), "limits-"));
  try {
    writeFileSync(path.join(root, "Pulumi.a.yaml"), "");
    // Node.js cannot read a file of this size at once.
    truncateSync(path.join(root, "Pulumi.a.yaml"), 3e9);
    expect(() => readStackFile(root, "a")).toThrow(/^Pulumi\.a\.yaml: .*got 3,000,000,000 bytes/);
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
});

describe("the configuration that Pulumi passes to the program", () => {
  const withFile = (text: string): string =>
    `config:\n  hybrid:apps:\n    - files:\n        /a: b\n        /b: ${JSON.stringify(text)}\n`;

  it("is rejected above 128 KiB, with its largest keys in order", () => {
    const record = "{name: a, type: A, values: [192.0.2.1]}";
    const zones = `  hybrid:dns: {zones: [{records: ${list(1_000, record)}}]}\n`;
    expect(() => parseStackFile(withFile("x".repeat(100_000)) + zones)).toThrow(
      /^config: expected at most 131,057 bytes .* largest keys: hybrid:apps\[0\]\.files\["\/b"\] \(100,006 bytes, line 5\), hybrid:dns\.zones\[0\]\.records \(\d\d,\d+ bytes, line 6\)\. Fix: move /,
    );
  });

  it("counts escapes, aliases and secrets", () => {
    const secret = `v1:nonce:${Buffer.alloc(132_000).toString("base64")}`;
    const texts = [
      withFile("<".repeat(19_000)),
      aliasLevels(5),
      `config: {a: {secure: "${secret}"}}`,
    ];
    for (const text of texts)
      expect(() => parseStackFile(text)).toThrow(/^config: expected at most/);
  });

  it("gets a warning close to the limit, and does not count comments", () => {
    expect(parseStackFile(withFile("x".repeat(130_000))).problems).toMatchObject([
      { label: "config", isWarning: true },
    ]);
    expect(parseStackFile(`${withFile("x")}# ${"x".repeat(500_000)}\n`).problems).toEqual([]);
  });
});
