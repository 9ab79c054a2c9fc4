import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../config/base/root";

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
  const recorders = ["programTypes", "check", "test"].map((name) => `tools/scripts/${name}.sh`);
  for (const name of [...recorders, "node_modules/.bin/node", "node_modules/.bin/jest"]) {
    script(name, String.raw`printf '%s\0' "$(basename "$0")" "$@" >>words; env >environment`);
  }
  script("node_modules/.bin/rm", "");
  for (const name of ["Makefile", "tools/scripts/variables.mk", "tools/scripts/splitWords.sh"]) {
    cpSync(path.join(root, name), at(name));
  }
  symlinkSync(path.join(root, "tools/go"), at("tools/go"));
  // The second make, which installs the tools, reads the variables again.
  script("second-make", "exec make help >/dev/null");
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
  "MAKE=./second-make",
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

const required: Variables = { APP: "wiki", PLAN: "plan.json" };

describe("a switch", () => {
  /** With the word that a program receives if the switch is on. */
  const switches = [
    ["preview", "LIVE", "--live"],
    ["preview", "TYPES", "programTypes.sh"],
    ["lab", "VERBOSE", "--verbose"],
    ["upgrade", "YES", "--yes"],
    ["upgrade", "GPU", "--gpu"],
    ["upgrade", "ABANDON", "--abandon"],
    ["replace-node", "YES", "YES=1"],
    ["replace-node", "GPU", "GPU=1"],
    ["replace-node", "LOST", "LOST=1"],
    ["replace-node", "DELETE_DATA", "DELETE_DATA=1"],
    ["state-restore", "REPLACE", "--replace"],
    ["state-restore", "FORGET_PENDING", "--forget-pending"],
    ["app-backup", "REPAIR", "1"],
    ["app-backup", "YES", "1"],
    ["app-restore", "REPLACE", "1"],
  ] as const;

  describe.each(switches)("of make %s: %s", (target, name, word) => {
    const withValue = (value: string): Result => make(target, { ...required, [name]: value });

    it("is on with 1 and off with 0, and changes nothing else", () => {
      const [on, off] = [withValue("1"), withValue("0")];
      expect(on.words).toContain(word);
      expect(off).toMatchObject({ status: 0, stderr: "" });
      expect(off.words.filter(Boolean)).toEqual(on.words.filter((one) => one && one !== word));
    });

    it("is ignored in the environment, with a message", () => {
      const { stderr, words } = make(target, required, { [name]: name === "TYPES" ? "0" : "1" });
      expect(words.includes(word)).toBe(name === "TYPES");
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
  ])("is %s with %j", (_, values, code, isOn) => {
    for (const REPLACE of values) {
      const { status, words } = make("state-restore", { REPLACE });
      expect([REPLACE, status, words.includes("--replace")]).toEqual([REPLACE, code, isOn]);
    }
  });

  it("on the command line has precedence over the environment", () => {
    const { stderr, words } = make("upgrade", { YES: "0" }, { YES: "1" });
    expect([stderr, words.includes("--yes")]).toEqual(["", false]);
  });

  it("in the environment does not disturb a target that does not read it", () => {
    expect(make("render", {}, { GPU: "nvidia" })).toMatchObject({ status: 0, stderr: "" });
  });
});

describe("a value", () => {
  const text =
    'bob\'s "a",  b; touch ran; `touch ran` $(shell touch ran) $(touch ran) $HOME $$ #%*\\ é:x=y)\nz\\';
  const names =
    "STACK PLAN NODE APP AT IDENTITY REMOTE VOLUME NAME CHARTS ROUNDS SEED FILE MINUTES JOBS TIER BASE".split(
      " ",
    );
  const all = Object.fromEntries(names.map((name) => [name, `${name} ${text}`]));
  const read: Readonly<Record<string, readonly string[]>> = {
    preview: ["STACK"],
    "plan-guard": ["PLAN"],
    lab: ["FILE"],
    conformance: ["NAME", "CHARTS"],
    drill: ["NAME"],
    drills: ["NAME", "MINUTES", "JOBS", "TIER"],
    bench: ["NAME"],
    "test-affected": ["BASE"],
    recover: ["STACK"],
    upgrade: ["STACK"],
    doctor: ["STACK"],
    credentials: ["STACK"],
    "replace-node": ["STACK", "NODE"],
    "state-backup": ["REMOTE", "STACK"],
    "state-backups": ["REMOTE"],
    "state-restore": ["STACK", "IDENTITY", "AT", "REMOTE"],
    "app-backup": ["APP"],
    "app-backups": ["APP"],
    "app-restore": ["APP", "AT", "VOLUME"],
    render: ["STACK"],
  };

  it.each(targets)("reaches the program of make %s unchanged, and is never run", (target) => {
    const option = (name: string): string => `--${name.toLowerCase()}=`;
    const prefixOf = (name: string): string =>
      ({
        "replace-node": `${name}=`,
        conformance: option(name),
        drills: option(name),
        "test-affected": option(name),
      })[target] ?? "";
    const expected = (read[target] ?? []).map((name) => `${prefixOf(name)}${name} ${text}`);
    const readsEnvironment = target in read && target !== "lab";
    const results = [make(target, all), ...(readsEnvironment ? [make(target, {}, all)] : [])];
    for (const { status, stderr, words } of results) {
      expect([status, stderr, existsSync(at("ran"))]).toEqual([0, "", false]);
      expect(words.filter((word) => word.includes("bob"))).toEqual(expected);
    }
  });

  it("selects the stack file of make lab only on the command line", () => {
    const results = [
      make("lab", { STACK: "prod" }),
      make("lab", { STACK: "lab" }),
      make("lab", {}, { STACK: "prod", FILE: "other.yaml" }),
    ];
    expect(results.map(({ words }) => words.slice(3))).toEqual([["Pulumi.prod.yaml"], [], []]);
  });

  it.each([
    ["doctor", "REMOTE"],
    ["drill", "SEED"],
    ["bench", "ROUNDS"],
  ])("reaches the environment of make %s unchanged: %s", (target, name) => {
    make(target, all);
    expect(readFileSync(at("environment"), "utf8")).toContain(`${name}=${name} ${text}\n`);
  });
});

describe("STACK", () => {
  it("is prod by default, but all stacks for a backup", () => {
    expect(make("render").words.at(-1)).toBe("prod");
    expect(make("state-backup").words.slice(-2)).toEqual(["--stack", ""]);
  });

  it.each(["recover", "upgrade", "replace-node"])(
    "selects the lab for %s by its name",
    (target) => {
      expect(make(target, { STACK: "lab" }).words[2]).toMatch(/^lab\//);
      expect(make(target, { STACK: "lab old" }).words[2]).toMatch(/^released\/cli\//);
    },
  );

  it.each(["recover", "replace-node", "credentials"])("must not be empty for %s", (target) => {
    const { status, stderr, words } = make(target, { STACK: "" });
    expect([status, words]).toEqual([2, []]);
    expect(stderr).toContain("STACK: missing. Fix: STACK=<name>");
  });

  it("is not read as an option of the upgrade", () => {
    expect(make("upgrade", { STACK: "--yes" }).words.slice(3)).toEqual(["--", "--yes"]);
  });
});

describe.each(["preview", "plan-guard", "doctor"])("OPTIONS of make %s", (target) => {
  it("are split at spaces outside of quotes, and never run", () => {
    const OPTIONS = `--a 'b  c' --d="bob's é" e\\ f ''\n~/g * $HOME;touch ran \`id\` '$(shell touch ran)' #h`;
    const words = ["--a", "b  c", "--d=bob's é", "e f", "", "/home/bob/g", "*", "$HOME;touch"];
    const expected = [...words, "ran", "`id`", "$(shell touch ran)", "#h"];
    const found = make(target, { ...required, OPTIONS }).words;
    expect(found.slice(found.indexOf("--a")).slice(0, expected.length)).toEqual(expected);
    expect(existsSync(at("ran"))).toBe(false);
  });

  it("are refused with a quote that is not closed", () => {
    const { status, stderr, words } = make(target, { ...required, OPTIONS: "--summary bob's.md" });
    expect([status, words]).toEqual([2, []]);
    expect(stderr).toContain("OPTIONS: a quote is not closed, got --summary bob's.md. Fix:");
  });
});
