import { globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { runSync } from "../../base/processes";
import { root } from "../../base/root";
import { changesSince } from "../affected/changes";
import { reachIn } from "../affected/reach";
import { choose } from "../affected/selection";

let tree: string;
beforeEach(() => {
  tree = mkdtempSync(path.join(tmpdir(), "hybrid-affected-"));
});
afterEach(() => {
  rmSync(tree, { recursive: true });
});

function write(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(tree, name)), { recursive: true });
    writeFileSync(path.join(tree, name), text);
  }
}

describe("the changed files", () => {
  function shell(lines: string): void {
    const commit =
      "commit() { git add . && git -c user.name=a -c user.email=a@example.org commit -qm a; }";
    expect(runSync("sh", ["-ec", `${commit}\n${lines}`], { cwd: tree })).toMatchObject({ code: 0 });
  }

  beforeEach(() => {
    shell(`git init -q -b main; echo ignored >.gitignore
      for name in same committed staged unstaged moved deleted; do echo $name >$name; done; commit
      git checkout -qb work; echo 2 >committed; commit
      git checkout -q main; echo 2 >same; commit; git checkout -q work`);
  });

  it("are those of the branch, of the index and of the tree, with both names of a rename", () => {
    shell(`echo 2 >staged; git add staged; echo staged >staged; echo 2 >unstaged
      git mv moved renamed; rm deleted; touch ignored 'new ü'`);
    expect(changesSince("", tree)).toEqual({
      base: expect.stringMatching(/^main \(\w{8}\)$/) as string,
      files: ["committed", "deleted", "moved", "new ü", "renamed", "staged", "unstaged"],
    });
  });

  it("are none since HEAD in a clean tree", () => {
    expect(changesSince("HEAD", tree).files).toEqual([]);
  });

  it.each(["mian", "--all"])("are not guessed for the base %s", (base) => {
    expect(() => changesSince(base, tree)).toThrow(`got '${base}'. Fix: BASE=main`);
  });
});

describe("the selection", () => {
  const tests = {
    config: 'import "../config/a";',
    pack: 'import "./support/pack";',
    cli: 'const run = await import("../cli/a");',
    process: 'import { spawn } from "node:child_process";',
    page: 'import "node:fs"; read(path.join(root, "docs", "a.md"));',
    text: 'import "node:fs"; read(`${root}/tests/drills/a.ts`);',
    listing: 'globSync("**/*.ts", { cwd: root });',
    lab: 'import "../platform/features/a/lab";',
  };
  const names = Object.keys(tests);
  const fileOf = (name: string): string => `tests/${name}.test.ts`;

  it.each([
    ["catalog/a.ts", "config pack cli process text listing lab"],
    ["policies/deleted.ts", "pack cli process text listing lab"],
    ["components/script.sh", "pack cli process text listing lab"],
    ["cli/a.ts", "cli process text listing lab"],
    ["platform/features/a/lab.ts", "text listing lab"],
    ["tests/drills/features/a/main.ts", "text listing"],
    ["docs/pulumi/ci/deploy.yml", "page listing"],
    ["policies/README.md", "page listing"],
    [fileOf("config"), "config listing"],
    [fileOf("deleted"), "listing"],
    ["tests/support/pack.ts", names.join(" ")],
    ["platform/features/a/tests/support.ts", names.join(" ")],
    ["new-folder/a.ts", names.join(" ")],
    ["Makefile", names.join(" ")],
  ])("for %s is: %s", (changed, expected) => {
    write({
      ...Object.fromEntries(Object.entries(tests).map(([name, text]) => [fileOf(name), text])),
      "tests/support/pack.ts": 'export * from "../../policies";',
      "policies/index.ts": "",
      "config/a.ts": "",
      "cli/a.ts": "",
      "platform/features/a/lab.ts": "",
    });
    const chosen = choose([changed], names.map(fileOf), reachIn(tree)).flatMap(
      (choice) => choice.tests,
    );
    expect(names.filter((name) => chosen.includes(fileOf(name))).join(" ")).toBe(expected);
  });
});

describe("in this tree", () => {
  const reachOf = reachIn(root);

  it.each([
    ["tests/engine/{recordedState,prodPreview,deletions}.test.ts", "policies"],
    ["tests/engine/{readme,documentedCommands}.test.ts", "docs"],
    ["tests/cli/screens.test.ts", "docs"],
    ["tests/policies/readme.test.ts", "docs"],
    ["tests/config/model/apps/readyMade{,StoredSettings}.test.ts", "docs"],
    ["tests/drills/tests/runbooks/pages.test.ts", "docs"],
    ["tests/cli/commandLine/offline.test.ts", "lab"],
    ["platform/features/gitops/tests/manual.test.ts", "drills"],
  ])("%s runs after a change of %s", (pattern, subject) => {
    const tests = globSync(pattern, { cwd: root });
    expect(tests).not.toHaveLength(0);
    expect(tests.filter((test) => !reachOf(test).has(subject))).toEqual([]);
  });

  it("a change of a drill does not start the engine's tests", () => {
    expect(reachOf("tests/engine/deletions.test.ts").has("drills")).toBe(false);
  });
});
