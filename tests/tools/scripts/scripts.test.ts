import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { hybridStack } from "../../../api";
import type { Json } from "../../../base/json";
import { scripts as completions } from "../../../cli/commands/completion/scripts";
import { root } from "../../../base/root";
import { renderStack } from "../../support/renderStack";
import { scriptsOfSource } from "./commandScripts";
import { findingsIn, findingsInFiles, type ScriptFile } from "./lint";
import { type Dialect, type Script, scriptsIn } from "./renderedScripts";
import { stacks } from "./stacks";

const folders =
  "base catalog cli components config docs examples lab platform policies simulation tests tools";
const files = folders
  .split(" ")
  .flatMap((folder) =>
    readdirSync(path.join(root, folder), { recursive: true, encoding: "utf8" }).map(
      (name) => `${folder}/${name}`,
    ),
  )
  .filter((file) => !file.includes("/node_modules/"));

const isProduct = (file: string): boolean =>
  /^(base|catalog|cli|components|config|platform)\//.test(file) &&
  !/\/(tests|lab)(\/|\.ts$)/.test(file);

/** A script without `#!` or a directive is sourced by bash. */
function scriptFileOf(file: string): ScriptFile {
  const text = readFileSync(path.join(root, file), "utf8");
  const shell = /^(#!\/bin\/|# shellcheck shell=)sh\b/.test(text) ? "sh" : "bash";
  return { origin: file, file, text, dialect: file.endsWith(".py") ? "python" : shell };
}

const scriptFiles = [...files.filter((file) => /\.(sh|py)$/.test(file)), "hybrid", ".ci/run"].map(
  scriptFileOf,
);

it("the files of shell and Python have no findings", () => {
  const whole = scriptFiles.filter(({ file }) => !isProduct(file));
  expect(whole.map(({ file }) => file)).toEqual(
    expect.arrayContaining(["tools/scripts/check.sh", "platform/features/login/tests/evaluate.py"]),
  );
  expect(findingsInFiles(whole)).toEqual([]);
});

describe("the scripts of pods and commands", () => {
  const scripts: Script[] = [];

  beforeAll(async () => {
    jest.spyOn(console, "warn").mockImplementation(() => undefined);
    for (const [title, text] of Object.entries(stacks)) {
      const resources = await renderStack(text, () =>
        pulumi.output(hybridStack()).apply((outputs) => {
          scripts.push(
            ...scriptsIn(`${title}: output`, JSON.parse(JSON.stringify(outputs)) as Json),
          );
        }),
      );
      scripts.push(
        ...resources.flatMap(({ name, inputs }) => scriptsIn(`${title}: ${name}`, inputs)),
      );
    }
    const sources = files.filter(
      (file) => /^(cli|platform\/features)\/.*\.ts$/.test(file) && isProduct(file),
    );
    scripts.push(...sources.flatMap(scriptsOfSource));
    // A hook creates its Job.
    scripts.push(scriptFileOf("components/galeraDns/synchronize.py"));
    scripts.push({ origin: "completion", dialect: "bash", text: completions.get("bash") ?? "" });
  });

  const dialectsOf = (part: string): readonly Dialect[] => [
    ...new Set(scripts.filter(({ text }) => text.includes(part)).map(({ dialect }) => dialect)),
  ];

  it("have no findings", () => {
    expect(findingsIn(scripts)).toEqual([]);
  });

  it("include each file that a module fills in", () => {
    const parts = scriptFiles.filter(({ file }) => isProduct(file));
    const isLinted = ({ text }: Script): boolean =>
      text
        .slice(text.indexOf("\n\n"))
        .split(/\n|__[A-Z_]+?__/)
        .every((part) => dialectsOf(part.trim()).length > 0);
    expect(parts.map(({ file }) => file)).toContain("components/vault/initialize.sh");
    expect(parts.filter((part) => !isLinted(part)).map(({ file }) => file)).toEqual([]);
  });

  it.each([
    ["a variable that bash runs", "run_pod() {", "bash"],
    ["an argument that a runner runs", "pg_dumpall --host", "sh"],
    ["a container with BusyBox", "stored_snapshots() {", "busybox"],
    ["a pod in an annotation", "fallocate -l", "sh"],
    ["a template of Crossplane", "s3 DELETE", "sh"],
    ["an output of the stack", "<<POLICY", "sh"],
    ["the step before a second user", 'chown "$user:$user"', "busybox"],
    ["a variable of GitLab", "runner.set_token", "bash"],
    ["a here document", "configparser.RawConfigParser", "python"],
    ["an expression of Authentik", "is_paused = ", "python"],
    ["a Job of a command", "surplus_keys() {", "busybox"],
    ["a function of a command", "operator raft snapshot restore", "busybox"],
    ["kubectl exec", "pg_restore --exit-on-error", "bash"],
    ["the input of kubectl exec", "print(len(factors))", "python"],
    ["the completion", "COMPREPLY=()", "bash"],
  ])("include that of %s", (_place, part, dialect) => {
    expect(dialectsOf(part)).toContain(dialect);
  });
});

it.each([
  ["sh", "set -o pipefail", "SC3040"],
  ["busybox", 'names=(a b); echo "${names[0]}"', "SC3030"],
  ["bash", "rm -r $1", "SC2086"],
  ["python", "print(missing)", "undefined name 'missing'"],
  ["python", "def broken(:", "syntax"],
] as const)("the linter of %s rejects %s", (dialect, text, message) => {
  expect(findingsIn([{ origin: "case", dialect, text }])).toContainEqual(
    expect.stringContaining(message),
  );
});
