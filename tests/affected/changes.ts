import { runSync } from "../../base/processes";

export class BaseError extends Error {}

export interface Changes {
  /** The commit that the tree is compared with, and why it is that one. */
  readonly base: string;
  /** A renamed file has both of its paths. */
  readonly files: readonly string[];
}

/** In a clone, the branch that this one tracks has what others already tested. */
const defaultBases = ["@{upstream}", "origin/HEAD", "main", "HEAD"];

/**
 * What differs from the last commit shared with a base: committed, staged, unstaged and untracked files.
 *
 * @param given empty for the default @throws BaseError
 */
export function changesSince(given: string, cwd: string): Changes {
  const git = (...args: readonly string[]) => runSync("git", args, { cwd });
  const sharedWith = (name: string): string =>
    git("merge-base", "--end-of-options", name, "HEAD").stdout.trim();
  const listed = (...args: readonly string[]): readonly string[] => {
    const { code, stdout, stderr } = git(...args);
    if (code !== 0) throw new BaseError(`git ${args.join(" ")}: ${stderr.trim()}. Fix: make test`);
    return stdout.split("\0").filter(Boolean);
  };

  const name = (given === "" ? defaultBases : [given]).find((base) => sharedWith(base) !== "");
  if (name === undefined) {
    throw new BaseError(
      `BASE: expected a commit or branch of this Git clone, got '${given}'. Fix: BASE=main, or make test`,
    );
  }
  const commit = sharedWith(name);
  const diff = ["diff", "--name-only", "--no-renames", "--relative", "-z"];
  const files = [
    ...listed(...diff, commit, "--"),
    ...listed(...diff, "--cached", commit, "--"),
    ...listed("ls-files", "--others", "--exclude-standard", "-z"),
  ];
  return { base: `${name} (${commit.slice(0, 8)})`, files: [...new Set(files)].toSorted() };
}
