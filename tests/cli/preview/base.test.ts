import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parse } from "yaml";
import { outputOf, run } from "../../../base/processes";
import { replaceFile } from "../../../base/replaceFile";
import { dummySetting } from "../../../base/secrets/encryptedValues";
import { restrictProject } from "../../../cli/commands/preview/base/deployBase";
import {
  changedEncryptedKeys,
  withSettingsOf,
} from "../../../cli/commands/preview/base/encryptedValues";
import { checkOut, findRevision } from "../../../cli/commands/preview/base/revision";
import { baseVerdict } from "../../../cli/commands/preview/base/verdict";
import { readEvents } from "../../../cli/deploy/preview/events";
import type { StackContext } from "../../../cli/stack/context";

let folder: string;
const at = (...names: readonly string[]): string => path.join(folder, ...names);

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), "hybrid-revision-"));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

describe("the copy of a revision", () => {
  const context = (): Pick<StackContext, "directory" | "run" | "interruption"> => ({
    directory: at("work"),
    interruption: new AbortController().signal,
    run: (program, args, { variables, ...options } = {}) =>
      run(program, args, { ...options, env: { ...process.env, ...variables } }),
  });
  const lockFile = (hybrid: string, other: string): string =>
    JSON.stringify({ packages: { "node_modules/hybrid": { version: hybrid }, other } });

  async function commitAll(): Promise<void> {
    const git = "git -c user.name=a -c user.email=a@example.org -c commit.gpgsign=false";
    await outputOf("sh", ["-c", `git init && git add . && ${git} commit -nm base`], {
      cwd: at("work"),
    });
  }

  async function copyAfter(lockOfChange: string) {
    replaceFile(at("work", "package-lock.json"), lockFile("1.0.0", "1.0.0"));
    replaceFile(at("work", "zone.txt"), "base");
    replaceFile(at("work", ".gitattributes"), "zone.txt export-ignore\n");
    await commitAll();
    replaceFile(at("work", "package-lock.json"), lockOfChange);
    replaceFile(at("work", "zone.txt"), "change");
    replaceFile(at("work", "node_modules", "installed"), "");
    mkdirSync(at("copy"));
    return checkOut(context(), await findRevision(context(), "HEAD"), at("copy"));
  }

  it("has the committed files, and the installed packages", async () => {
    const { project, updated } = await copyAfter(lockFile("1.0.0", "1.0.0"));
    expect(readFileSync(path.join(project, "zone.txt"), "utf8")).toBe("base");
    expect(existsSync(path.join(project, "node_modules", "installed"))).toBe(true);
    expect(updated).toBeUndefined();
  });

  it.each([
    ["hybrid", lockFile("2.0.0", "1.0.0")],
    ["packages", lockFile("1.0.0", "2.0.0")],
  ])("notes an update of %s", async (expected, lock) => {
    expect((await copyAfter(lock)).updated).toBe(expected);
  });

  it.each([
    ["packages", "settings/index.js"],
    ["packages", "package-lock.json"],
    [undefined, "infra/index.js"],
    [undefined, "docs/index.js"],
  ])("in a workspace, notes an update of %s after an edit of %s", async (expected, edited) => {
    for (const name of [
      "settings/index.js",
      "infra/index.js",
      "docs/index.js",
      "package-lock.json",
    ])
      replaceFile(at("work", name), "{}");
    await commitAll();
    mkdirSync(at("work", "node_modules", "@own"), { recursive: true });
    for (const name of ["settings", "infra"])
      symlinkSync(`../../${name}`, at("work", "node_modules", "@own", name));
    replaceFile(at("work", edited), "[]");
    mkdirSync(at("copy"));
    const ofMember = { ...context(), directory: at("work", "infra") };
    const { updated } = await checkOut(ofMember, await findRevision(ofMember, "HEAD"), at("copy"));
    expect(updated).toBe(expected);
  });

  it("needs a repository", async () => {
    mkdirSync(at("work"));
    await expect(findRevision(context(), "main")).rejects.toThrow(/^--base: Git cannot read /);
  });

  it("loses the backend and the plugins of Pulumi.yaml, and writes through no link", () => {
    const text = "name: a\nruntime: nodejs\nbackend: {url: s3://state}\nplugins: {providers: []}\n";
    replaceFile(at("real.yaml"), text);
    symlinkSync(at("real.yaml"), at("Pulumi.yaml"));
    restrictProject(folder);
    expect(parse(readFileSync(at("Pulumi.yaml"), "utf8"))).toEqual({
      name: "a",
      runtime: "nodejs",
    });
    expect(readFileSync(at("real.yaml"), "utf8")).toBe(text);
  });

  it("is not run by another runtime", () => {
    replaceFile(at("Pulumi.yaml"), "name: a\nruntime: {name: bun}\n");
    expect(() => {
      restrictProject(folder);
    }).toThrow('expected the runtime nodejs, got "bun"');
  });
});

describe("encrypted values", () => {
  const base = {
    "hybrid:hcloudToken": { secure: "same" },
    "hybrid:certificates": { email: { secure: "old" } },
    "hybrid:apps": [{ env: { A: { secure: "removed" } } }],
  };

  it("are named if they differ", () => {
    const head = { ...base, "hybrid:certificates": { email: "a@b" }, "hybrid:apps": [] };
    expect(changedEncryptedKeys(base, { ...head, "apps:new": { secure: "new" } })).toEqual([
      "apps:new",
      "hybrid:apps[0].env.A",
      "hybrid:certificates.email",
    ]);
  });

  it("of the base's settings are replaced, so that nothing decrypts them", () => {
    expect(withSettingsOf({ ...base, "hybrid:certificates": { email: "a@b" } }, base)).toEqual({
      "hybrid:hcloudToken": { secure: "same" },
      "hybrid:certificates": { email: "a@b" },
      "hybrid:apps": [{ env: { A: dummySetting } }],
    });
  });
});

describe("the verdict", () => {
  const revision = { name: "main", commit: "0123456789ab", repository: "", prefix: "" };
  const stopped = { events: readEvents(""), facts: [], today: "2027-01-01" };

  it("says that the base has no such stack", () => {
    expect(baseVerdict({ revision, absence: "has no such stack" }, stopped).opening).toEqual([
      expect.stringMatching(/^The base 01234567 has no such stack\. .* an empty stack/),
    ]);
  });

  it("has no cost after a stopped program, and names an update of hybrid", () => {
    const deployed = { facts: [], updated: "hybrid", encryptedKeys: [], edits: [] } as const;
    const { opening, notCompared } = baseVerdict({ revision, deployed }, stopped);
    expect(opening[0]).toMatch(/^Monthly cost: unknown/);
    expect(notCompared).toEqual([expect.stringMatching(/^hybrid itself/)]);
  });
});
