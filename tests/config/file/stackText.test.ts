import { stringify } from "yaml";
import { ConfigError } from "../../../config/problems/configError";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { parseStackFile } from "../../../platform/stackFile/stackText";
import { decodeText } from "../../../base/text";
import { settingsInput } from "../../support/settings";

const config = (lines: string): unknown => parseStackFile(`config:\n${lines}`).config;
const problemsIn = (text: string): readonly string[] =>
  parseStackFile(text).problems.map(({ path, message, fix }) => `${path}: ${message}. ${fix}`);

/** A valid stack file with other values for some sections. */
const stackFile = (sections: Readonly<Record<string, unknown>> = {}): string =>
  stringify({
    config: Object.fromEntries(
      Object.entries({ ...settingsInput(), ...sections }).map(([key, value]) => [
        `hybrid:${key}`,
        value,
      ]),
    ),
  });

describe("parseStackFile", () => {
  it.each([
    ["8_192", 8192],
    ["0x10", 16],
    ["0o17", 15],
    ["0b11", 3],
    ["+5", 5],
    ["1_0.5", 10.5],
    ["12:30", "12:30"],
    ["yes", "yes"],
    ["True", true],
    ['"02101"', "02101"],
    ["~", null],
  ])("reads %s as %p, as the engine does", (written, value) => {
    expect(config(`  hybrid:a: {b: ${written}}`)).toEqual({ "hybrid:a": { b: value } });
  });

  it("supports merge keys and keys without namespace", () => {
    expect(config("  a: {b: &base {c: 1, d: 2}, e: {<<: *base, d: 3}}")).toEqual({
      "hybrid:a": { b: { c: 1, d: 2 }, e: { c: 1, d: 3 } },
    });
  });

  it.each([
    [
      "a leading zero",
      "config:\n  hybrid:nodes:\n    - vmId: 02101\n",
      "nodes[0].vmId: expected a number without leading zeros, got 02101, which Pulumi reads as octal, 1089. " +
        "in the stack file, write 2101",
    ],
    [
      "an unquoted date as string",
      "config:\n  hybrid:dns: {zones: [{records: [{values: [2026-01-03]}]}]}\n",
      "dns.zones[0].records[0].values[0]: expected a string, got 2026-01-03, which Pulumi reads as a timestamp. " +
        'in the stack file, write "2026-01-03"',
    ],
    [
      "a section under another namespace",
      "config:\n  hyb:dns: {}\n",
      'dns: expected the prefix "hybrid:", got "hyb:". in the stack file, rename hyb:dns to hybrid:dns',
    ],
    [
      "a misspelt namespace",
      "config:\n  hybird:dns: {}\n",
      'dns: expected the prefix "hybrid:", got "hybird:". in the stack file, rename hybird:dns to hybrid:dns',
    ],
    [
      "a section with and without namespace",
      "config:\n  hybrid:dns: {}\n  dns: {}\n",
      "dns: is set twice, also in line 2. in the stack file, move what you need to line 2, then remove this key",
    ],
    [
      "a section outside config",
      "hybrid:dns: {}\n",
      'dns: expected below "config:", got it at the top level. in the stack file, indent hybrid:dns below a line "config:"',
    ],
    [
      "a secret in clear without printing it",
      "config:\n  hybrid:hcloudToken: hunter2\n",
      "hcloudToken: expected an encrypted value, got a value in clear. " +
        "revoke this secret, then set a new one: hybrid secret set hcloudToken",
    ],
  ])("reports %s", (_condition, text, problem) => {
    expect(problemsIn(text)).toEqual([problem]);
  });

  it.each([
    "hybrid:talosPatches: {all: [{machine: {files: [{permissions: 0644}]}}]}",
    "hybrid:nodes: [{site: home, cores: 04, gpu: {iommuGroup: 08}}]",
    "hybrid:policy: {exemptions: [{expires: 2026-12-31, reason: 2026-01-03 was a bad day}]}",
    "hybrid:helmValues:\n    cilium: |\n      \u00a0text",
    "kubernetes:cluster: mine",
    "mine:network: {since: 2026-01-03, code: 010}",
    "apps:vault: {secure: v1:x}",
  ])("accepts %j, which is not ambiguous", (line) => {
    expect(problemsIn(`config:\n  ${line}\n`)).toEqual([]);
  });

  it("accepts unquoted order dates, encrypted secrets and keys of other programs", () => {
    const text =
      "config:\n  hybrid:nodes: [{site: vps, orderedOn: 2026-01-03}]\n  hybrid:hcloudToken: {secure: v1:x}\n  hcloud:token: x\n";
    expect(problemsIn(text)).toEqual([]);
  });

  it.each([
    "config:\n\u00a0\u00a0hybrid:dns: {}\n",
    "config:\n  hybrid:dns:\u00a0{}\n",
    "config:\n  dns: {zones:\u00a0x}\n",
  ])("rejects a no-break space with its line: %j", (text) => {
    expect(() => parseStackFile(text)).toThrow(/^line 2 contains a no-break space/);
  });
});

test.each(["utf8", "utf16le"] as const)(
  "decodeText reads %s with a byte order mark",
  (encoding) => {
    const text = "config:\r\n  hybrid:a: {b: é}\r\n";
    expect(decodeText(Buffer.from(`\uFEFF${text}`, encoding))).toBe(text);
  },
);

describe("parseSettings", () => {
  it("accepts a section as JSON text and an empty section", () => {
    const { network } = settingsInput();
    const settings = parseSettings(stackFile({ network: JSON.stringify(network), vault: "" }));
    expect(settings.vault.flavor).toBe("openbao");
  });

  it("reports an encrypted setting once", () => {
    const certificates = { email: { secure: "v1:x" } };
    expect(() => parseSettings(stackFile({ certificates }), "mine")).toThrow(
      /^Pulumi\.mine\.yaml has 1 problem:\n {2}hybrid:certificates\.email: expected a readable value/,
    );
  });

  it("reports a duplicate key and secrets of applications in clear at once, without their values", () => {
    const apps = [{ name: "git", use: "gitea", secrets: { A: "hunter2", B: { config: "b" } } }];
    const text = `${stackFile({ apps })}  apps:b: hunter2\n  vault: {}\n  vault: {}\n`;
    expect(() => parseSettings(text)).toThrow(
      /^(?!.*hunter2).*3 problems.* vault: is set twice.* apps:b: expected an encrypted.*secrets\.A: /s,
    );
  });

  it("warns of a top-level key that the engine ignores, and of an unused secret in clear", () => {
    const warn = jest.fn();
    parseSettings(`${stackFile()}  apps:a: b\nnotes: {}\n`, "mine", warn);
    expect(warn.mock.calls).toEqual([
      [expect.stringMatching(/^notes: unknown key/), expect.objectContaining({ path: "notes" })],
      [
        expect.stringMatching(/^apps:a: expected an encrypted/),
        expect.objectContaining({ path: "apps:a" }),
      ],
    ]);
  });

  it("warns of an optional section under an unrelated prefix, and rejects a required one", () => {
    const warn = jest.fn();
    parseSettings(stackFile().replace("hybrid:dns", "off:dns"), "mine", warn);
    expect(warn.mock.calls).toEqual([
      [
        expect.stringContaining('got "off:"; the program ignores'),
        expect.objectContaining({ isWarning: true }),
      ],
    ]);
    expect(() => parseSettings(stackFile().replace("hybrid:nodes", "prod:nodes"))).toThrow(
      /1 problem:.*rename prod:nodes to hybrid:nodes$/s,
    );
  });

  it("suggests the name of a misspelt secret", () => {
    expect(() => parseSettings(stackFile({ hcloudTokn: { secure: "v1:x" } }))).toThrow(
      'hybrid:hcloudTokn: unknown key; did you mean "hcloudToken"?',
    );
  });

  it("reports problems of the text and of the settings for the given stack", () => {
    const text = "config:\n  hybrid:nodes: [{vmId: many, site: home}, {vmId: 0100}]\n";
    expect(() => parseSettings(text, "mine")).toThrow(ConfigError);
    expect(() => parseSettings(text, "mine")).toThrow(
      /nodes\[1\]\.vmId: .* reads as .*\n.*in line 2 of Pulumi\.mine\.yaml[^]*in line 2 of Pulumi\.mine\.yaml, make hybrid:nodes\[0\]\.vmId a number/,
    );
  });
});
