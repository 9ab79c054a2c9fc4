import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { previewRunningStack } from "../../../cli/commands/preview/previewStack";
import { fakeContext } from "../../support/runHybrid";
import { readYaml } from "../../../cli/base/files/yamlFile";
import { secretFix } from "../../../config/problems/fix";
import { ConfigError } from "../../../config/problems/configError";
import { refuseMisreadValues } from "../../../platform/stackFile/rewriteGuard";
import { parseStackFile } from "../../../platform/stackFile/stackText";

const places = {
  env: (entry: string) => `hybrid:apps:\n  - env:\n      ${entry}`,
  helm: (entry: string) => `hybrid:helmValues:\n    cilium:\n      ${entry}`,
  talos: (entry: string) => `hybrid:talosPatches:\n    all:\n    - ${entry}`,
  policy: (entry: string) => `hybrid:policy:\n    rules: {a: {\n      ${entry}}}`,
};
type Place = keyof typeof places;
const fileWith = (place: Place, entry: string): string => `config:\n  ${places[place](entry)}\n`;

const findings = (place: Place, entry: string): readonly string[] =>
  parseStackFile(fileWith(place, entry)).problems.map(
    ({ isWarning, line, message, fix }) =>
      `${isWarning ? "warning" : "error"} ${line}: ${message}. ${fix}`,
  );

describe("a value without a schema", () => {
  it.each<[Place, string, RegExp]>([
    ["helm", "tag: 1.10", /^error 4: .*got 1\.10, .*the number 1\.1\. .*write "1\.10"$/],
    ["helm", "appVersion: 2.0", /^error 4: .*the number 2\. /],
    ["helm", "commit: 1234e56", /^error 4: .*write "1234e56"/],
    ["helm", "id: 12345678901234567890", /^error 4: .*the number 12345678901234567000/],
    ["helm", "a: !Marker123", /^error 4: .*write "!Marker123"/],
    ["helm", "a: !vault 022", /^error 4: .*write "!vault 022"/],
    ["helm", "a: !!float 1.10", /^warning 4: .*the number 1\.1/],
    ["helm", "a: !Ref {b: c}", /^warning 4: got the tag !Ref/],
    ["helm", "1.10: a", /^error 4: expected a string as the key, got 1\.10, .* as 1\.1\. /],
    ["helm", "2026-01-03: a", /^error 4: .*key.* a timestamp/],
    ["helm", "ratio: 0.50", /^warning 4: .*write "0\.50" for a string, or 0\.5$/],
    ["helm", "enabled: no", /^warning 4: .*write "no" for a string, or false$/],
    ["helm", "color: #fff", /^warning 4: got no value/],
    ["helm", 'a: "\\nb"', /^warning 4: .*empty first line/],
    ["talos", "a: 0x10", /^warning 4: .*the number 16/],
    ["talos", "a: NULL", /^warning 4: .*reads as null/],
    ["talos", "a: 2026-01-03T10:00:00,5Z", /^error 4: .*a timestamp/],
    ["policy", "version: 1.30", /^error 4: .*the number 1\.3/],
    ["env", "DEBUG: True", /^warning 4: .*receives as true\. .*write "True"$/],
    ["env", "V: .10", /^error 4: .*the number 0\.1\. .*write "\.10"$/],
    ["env", "V: .5", /^warning 4: .*receives as 0\.5/],
    ["env", "V: 1.1", /^warning 4: got the unquoted fraction 1\.1/],
    ["env", "PW: !Marker123", /^error 4: .*write "!Marker123"/],
    ["env", "- {name: V, value: 1.10}", /^error 4: .*write "1\.10"/],
    ["env", "NULL: a", /^error 4: .*key, got NULL/],
  ])("in %s is reported: %s", (place, entry, finding) => {
    expect(findings(place, entry)).toEqual([expect.stringMatching(finding)]);
  });

  it.each<[Place, string]>([
    ["helm", 'a: ["1.10", !!str 1.10, 1.5, 5, True, null, ~, "no", "!a", 0o644, 1.2.3]'],
    ["helm", "404: a"],
    ["talos", "a: off"],
    ["env", 'A: "1.1"\n      B: 8080\n      C: true\n      D: yes'],
  ])("in %s passes without a message: %s", (place, entry) => {
    expect(findings(place, entry)).toEqual([]);
  });

  it("is reported in the user name of a registry", () => {
    const { problems } = parseStackFile("config: {apps: [{pullSecret: {username: 007}}]}");
    expect(problems).toMatchObject([{ path: "apps[0].pullSecret.username", isMisread: true }]);
  });

  it("is reported in an anchor outside config", () => {
    const text = "base: &base {1.10: a}\nconfig:\n  hybrid:helmValues: {cilium: *base}\n";
    expect(parseStackFile(text).problems.filter(({ isWarning }) => !isWarning)).toMatchObject([
      { line: 1, isMisread: true },
    ]);
  });
});

it("rejects a tag in the other YAML files, without the value", () => {
  expect(readYaml(Buffer.from("a: 1\nb: !hunter2\n")).problems).toEqual([
    "line 2: YAML drops a word that begins with !. Fix: put the text in quotes",
  ]);
});

describe("before Pulumi writes a stack file", () => {
  const root = mkdtempSync(path.join(tmpdir(), "rewrite-"));
  const file = path.join(root, "Pulumi.mine.yaml");
  const misread = fileWith("env", "VERSION: 1.10\n      UMASK: 022");
  const check = (text: string): readonly string[] => {
    const warnings: string[] = [];
    writeFileSync(file, text);
    refuseMisreadValues(file, "mine", (warning) => warnings.push(warning));
    return warnings;
  };
  afterAll(() => {
    rmSync(root, { recursive: true, force: true });
  });

  it("values that would change are rejected", () => {
    expect(() => check(misread)).toThrow(/2 problems.*write "1\.10".*write "022"/s);
    expect(() => check(`secretsprovider: awskms://a\n${misread}`)).toThrow("2 problems");
  });

  it("ambiguous values get a warning, and other problems do not count", () => {
    expect(check(fileWith("env", "A: True"))).toEqual([expect.stringContaining("got True")]);
  });

  it("a file with its salt passes, because Pulumi leaves it as it is", () => {
    expect(check(`encryptionsalt: v1:a\n${misread}`)).toEqual([]);
  });

  it("a live preview stops", async () => {
    writeFileSync(file, misread);
    const run = async () =>
      await previewRunningStack(fakeContext({ directory: root, stack: "mine" }), []);
    await expect(run()).rejects.toThrow('write "1.10"');
    expect(readFileSync(file, "utf8")).toBe(misread);
  });

  it("a message with a command of Pulumi asks for the edits first", () => {
    const parsed = parseStackFile(misread);
    const secret = { path: "a", message: "is missing", ...secretFix("hybrid:a") };
    const advice = "Edit the file before you run a command of Pulumi";
    expect(new ConfigError([...parsed.problems, secret], "mine", parsed).message).toContain(advice);
    expect(new ConfigError([secret], "mine", parsed).message).not.toContain(advice);
  });
});

describe("a section as JSON text", () => {
  const problemsOf = (value: string) =>
    parseStackFile(`config:\n  hybrid:apps: '[{"env": {"A": ${value}}}]'\n`).problems;

  it("reports a number that would change", () => {
    expect(problemsOf("1.10")).toMatchObject([
      { path: "apps[0].env.A", line: 2, fix: 'in the stack file, write "1.10"' },
    ]);
  });

  it.each(['"1.10"', "10", "true"])("accepts %s", (value) => {
    expect(problemsOf(value)).toEqual([]);
  });
});
