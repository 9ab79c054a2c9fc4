import { existsSync, globSync, mkdirSync, readFileSync, realpathSync, symlinkSync } from "node:fs";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { tryParseJson, valueAt } from "../../../../base/json";
import { packageDirectory } from "../../../../base/root";
import { UsageError } from "../../../base/command/exitCodes";
import type { StackContext } from "../../../stack/context";

type Context = Pick<StackContext, "directory" | "run" | "interruption">;

/** A commit of the project's repository. */
export interface Revision {
  /** As the user has typed it. */
  readonly name: string;
  readonly commit: string;
  /** The top directory of the work tree. */
  readonly repository: string;
  /** The project's directory below it: empty, or with a slash at its end. */
  readonly prefix: string;
}

/** A copy of a revision's files, which runs with the installed packages. */
export interface Checkout {
  /** In place of `Revision.repository`. */
  readonly tree: string;
  readonly project: string;
  /** What the revision pins differently from the work tree. */
  readonly updated: "hybrid" | "packages" | undefined;
}

/** Git runs no hook, downloads nothing, and writes nothing into the repository. */
const passiveGit = {
  args: ["core.hooksPath=/dev/null", "core.fsmonitor=false", "core.splitIndex=false"].flatMap(
    (setting) => ["-c", setting],
  ),
  variables: { GIT_NO_LAZY_FETCH: "1", GIT_LFS_SKIP_SMUDGE: "1", GIT_OPTIONAL_LOCKS: "0" },
};

/** The code of hybrid in a clone. An earlier one may not know how to run without an effect. */
const ownCode = [
  ["api.ts", "program.ts", "start.js", "package.json", "package-lock.json"],
  ["base", "catalog", "components", "config", "migrations", "platform", "policies"],
  ["sdks", "tools"],
].flat();

/** What else of a clone no program reads. */
const otherSources = ["cli", "docs", "lab", "simulation", "tests"];

/** @throws UsageError if the project is in no repository, or Git lacks the revision */
export async function findRevision({ directory, run }: Context, name: string): Promise<Revision> {
  const revParse = (...args: readonly string[]) =>
    run("git", [...passiveGit.args, "rev-parse", ...args], {
      cwd: directory,
      variables: passiveGit.variables,
    });
  const place = await revParse("--show-toplevel", "--show-prefix");
  if (place.code !== 0) {
    throw new UsageError(
      `--base: Git cannot read ${directory}: ${place.stderr.trim()}`,
      "run the command in a Git repository, or remove --base",
    );
  }
  const found = await revParse("--verify", "--quiet", "--end-of-options", `${name}^{commit}`);
  const commit = found.stdout.trim();
  if (found.code !== 0 || !/^[\da-f]+$/.test(commit)) {
    throw new UsageError(
      `--base: expected a revision that Git has, got ${JSON.stringify(name)}`,
      "correct it, or get it with 'git fetch'. A checkout in CI often has only one commit",
    );
  }
  const [repository = "", prefix = ""] = place.stdout.split("\n");
  return { name, commit, repository, prefix };
}

function link(target: string, file: string): void {
  if (existsSync(target) && !existsSync(file)) symlinkSync(target, file);
}

/** The version of hybrid that a project asks for, and the one in its lock file. */
function pinOfHybrid(project: string): readonly unknown[] {
  const read = (name: string, ...keys: readonly string[]): unknown => {
    const file = path.join(project, name);
    return existsSync(file)
      ? valueAt(tryParseJson(readFileSync(file, "utf8")), ...keys)
      : undefined;
  };
  return [
    read("package.json", "dependencies", "hybrid"),
    read("package-lock.json", "packages", "node_modules/hybrid"),
  ];
}

/**
 * The paths in the repository that decide which packages the program loads: the lock files, and the folders to which
 * a `node_modules` links, as that of a workspace does. The base runs with those of the work tree.
 */
function packageSources({ repository, prefix }: Revision): readonly string[] {
  const parts = prefix.split("/");
  const parents = parts.map((_, depth) => path.join(...parts.slice(0, depth)));
  const folders = [...parents, `${prefix}custom`];
  const lockFiles = folders.flatMap((folder) =>
    ["package-lock.json", "yarn.lock", "pnpm-lock.yaml"].map((name) => path.join(folder, name)),
  );
  const linked = folders
    .map((folder) => path.join(repository, folder, "node_modules"))
    .flatMap((cwd) => globSync(["*", "@*/*"], { cwd }).map((name) => path.join(cwd, name)))
    .filter((file) => existsSync(file))
    .map((file) => path.relative(repository, realpathSync.native(file)) || ".")
    .filter(
      (folder) => !/^\.\.(\/|$)|(^|\/)node_modules\//.test(folder) && !folders.includes(folder),
    );
  return [...lockFiles, ...linked];
}

/** Copies the files of a revision into an empty folder. Git gets an index of its own there. */
export async function checkOut(
  { directory, run, interruption }: Context,
  revision: Revision,
  folder: string,
): Promise<Checkout> {
  const { commit, repository, prefix } = revision;
  const git = async (args: readonly string[], input?: string): Promise<string> => {
    const { code, stdout, stderr } = await run("git", [...passiveGit.args, ...args], {
      cwd: repository,
      variables: { ...passiveGit.variables, GIT_INDEX_FILE: path.join(folder, "index") },
      input,
    });
    interruption.throwIfAborted();
    if (code === 0) return stdout;
    throw new UsageError(
      `--base: Git cannot read the files of ${commit}: ${stderr.trim()}`,
      "get them with 'git fetch --refetch --no-filter'",
    );
  };
  const differs = async (names: readonly string[]): Promise<boolean> => {
    const paths = names.map((name) => `:(literal)${name}`);
    return (await git(["diff", "--no-ext-diff", "--shortstat", "--", ...paths])) !== "";
  };
  const isClone = directory === packageDirectory;
  const tree = path.join(folder, "tree");
  const project = path.resolve(tree, prefix);
  const leftOut = (isClone ? [...ownCode, ...otherSources] : []).map(
    (name) => `:(exclude,literal)${prefix}${name}`,
  );
  await git(["read-tree", commit]);
  const files = await git(["ls-files", "-z", "--", ".", ...leftOut]);
  await git(["checkout-index", "-z", "--stdin", `--prefix=${tree}/`], files);

  mkdirSync(project, { recursive: true });
  const manifests = files.split("\0").filter((file) => path.basename(file) === "package.json");
  for (const name of [
    ...manifests.map((file) => path.join(path.dirname(file), "node_modules")),
    ...["node_modules", ".tools", ...(isClone ? ownCode : [])].map((entry) => prefix + entry),
  ])
    link(path.join(repository, name), path.join(tree, name));

  const updatesHybrid = isClone
    ? await differs(ownCode.map((name) => prefix + name))
    : !isDeepStrictEqual(pinOfHybrid(project), pinOfHybrid(directory));
  if (updatesHybrid) return { tree, project, updated: "hybrid" };
  const updatesPackages = await differs(packageSources(revision));
  return { tree, project, updated: updatesPackages ? "packages" : undefined };
}
