import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../base/root";

/* The real Makefile in a checkout whose programs only record their arguments. */

const checkout = mkdtempSync(path.join(tmpdir(), "hybrid-make-"));
const at = (name: string): string => path.join(checkout, name);
const makefile = readFileSync(path.join(root, "Makefile"), "utf8");
const targets = [...makefile.matchAll(/^([a-z-]+):.*## /gm)].map(([, target = ""]) => target);

type Variables = Readonly<Record<string, string>>;

interface Result {
  readonly status: number | null;
  readonly stderr: string;
  /** Of all programs that ran: the name of each, then its arguments. */
  readonly words: readonly string[];
}

function script(name: string, text: string): void {
  mkdirSync(path.dirname(at(name)), { recursive: true });
  writeFileSync(at(name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
}

beforeAll(() => {
  const recorders = ["check", "test"].map((name) => `tools/scripts/${name}.sh`);
  for (const name of [...recorders, "node_modules/.bin/node", "node_modules/.bin/jest"]) {
    script(name, String.raw`printf '%s\0' "$(basename "$0")" "$@" >>words; env >environment`);
  }
  script("node_modules/.bin/rm", "");
  for (const name of ["Makefile", "tools/scripts/variables.mk"]) {
    cpSync(path.join(root, name), at(name));
  }
  symlinkSync(path.join(root, "tools/go"), at("tools/go"));
});

afterAll(() => {
  rmSync(checkout, { recursive: true, force: true });
});

const withoutTools = [
  ...["PULUMI", "TALOSCTL", "PACKAGES", "LAB_PACKAGES", "LAB_TOOLS", "TEST_LAB_TOOLS"].map(
    (name) => `${name}=`,
  ),
  ...["build", "setup", "requirements"].map((name) => `--old-file=${name}`),
  ...["kubectl", "helm", "etcdctl", "talos-config"].map((name) => `--old-file=.tools/bin/${name}`),
];

function make(target: string, given: Variables = {}, exported: Variables = {}): Result {
  writeFileSync(at("words"), "");
  const variables = Object.entries(given).map(([name, value]) => `${name}=${value}`);
  const { status, stderr } = spawnSync("make", [target, ...withoutTools, ...variables], {
    cwd: checkout,
    encoding: "utf8",
    // Bash reads its startup files if its input is a socket.
    stdio: ["ignore", "ignore", "pipe"],
    env: { PATH: process.env["PATH"], HOME: "/home/bob", ...exported },
  });
  return { status, stderr, words: readFileSync(at("words"), "utf8").split("\0").slice(0, -1) };
}

describe.each([
  ["LIST", "1", "0", "--list"],
  ["LAB", "0", "1", "--without-lab"],
])("the switch %s of make test-affected", (name, changing, plain, option) => {
  const withValue = (value: string): Result => make("test-affected", { [name]: value });

  it(`adds ${option} with ${changing}, and nothing with ${plain}`, () => {
    const { words } = make("test-affected");
    expect(withValue(changing).words).toEqual([...words, option]);
    expect(withValue(plain)).toEqual({ status: 0, stderr: "", words });
  });

  it("is ignored in the environment, with a message", () => {
    const { stderr, words } = make("test-affected", {}, { [name]: changing });
    expect(words).not.toContain(option);
    expect(stderr).toContain(`${name}: ignored, because it is set in the environment. Fix: make`);
  });

  it("stops make with another value, before any program runs", () => {
    const { status, stderr, words } = withValue("never");
    expect([status, words]).toEqual([2, []]);
    expect(stderr).toContain(`${name}: expected 1, yes, true, 0, no or false, got 'never'. Fix:`);
  });
});

it.each([
  ["on", ["yes", "YES", "true", "TRUE", "tRuE", "1 "], 0, true],
  ["off", ["no", "NO", "false", "FALSE", "False", ""], 0, false],
  ["refused", ["2", "01", "1 0", "1,0", "%", "off", "'1'", "$(if x,1)"], 2, false],
])("a switch is %s with %j", (_, values, code, isOn) => {
  for (const LIST of values) {
    const { status, words } = make("test-affected", { LIST });
    expect([LIST, status, words.includes("--list")]).toEqual([LIST, code, isOn]);
  }
});

describe("a value", () => {
  const text =
    'bob\'s "a",  b; touch ran; `touch ran` $(shell touch ran) $(touch ran) $HOME $$ #%*\\ é:x=y)\nz\\';
  const names = "NAME CHARTS ROUNDS SEED MINUTES JOBS TIER BASE".split(" ");
  const all = Object.fromEntries(names.map((name) => [name, `${name} ${text}`]));
  const read: Readonly<Record<string, readonly string[]>> = {
    conformance: ["NAME", "CHARTS"],
    drill: ["NAME"],
    drills: ["NAME", "MINUTES", "JOBS", "TIER"],
    bench: ["NAME"],
    "test-affected": ["BASE"],
  };

  it.each(targets)("reaches the program of make %s unchanged, and is never run", (target) => {
    const option = (name: string): string => `--${name.toLowerCase()}=`;
    const prefixOf = (name: string): string =>
      ({
        conformance: option(name),
        drills: option(name),
        "test-affected": option(name),
      })[target] ?? "";
    const expected = (read[target] ?? []).map((name) => `${prefixOf(name)}${name} ${text}`);
    const results = [make(target, all), ...(target in read ? [make(target, {}, all)] : [])];
    for (const { status, stderr, words } of results) {
      expect([status, stderr, existsSync(at("ran"))]).toEqual([0, "", false]);
      expect(words.filter((word) => word.includes("bob"))).toEqual(expected);
    }
  });

  it.each([
    ["drill", "SEED"],
    ["bench", "ROUNDS"],
  ])("reaches the environment of make %s unchanged: %s", (target, name) => {
    make(target, all);
    expect(readFileSync(at("environment"), "utf8")).toContain(`${name}=${name} ${text}\n`);
  });
});
