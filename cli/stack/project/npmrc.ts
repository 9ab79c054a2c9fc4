import { lstatSync } from "node:fs";
import path from "node:path";
import { tryRead } from "../../base/files/tryRead";

/* The settings of npm in a project. The file belongs to the owner, and can hold a token: no value of it is printed. */

export const npmrcName = ".npmrc";

/**
 * npm 12 fetches no Git URL by default. `root` allows only those in the project's own `package.json`.
 * `allow-scripts` must not join it: with that setting in a file, npm 11 fails to build a Git dependency.
 */
export const allowGitSetting = "allow-git=root";

export const allowGitOption = `--${allowGitSetting}`;

interface Setting {
  readonly key: string;
  readonly value: string;
  readonly line: string;
}

const unquoted = (text: string): string => text.trim().replace(/^(["'])(.*)\1$/, "$2");

/** npm reads only UTF-8, so it finds no setting in such a file. */
const isUtf16 = (npmrc: Buffer): boolean => npmrc.includes(0);

function settingsIn(npmrc: Buffer): readonly Setting[] {
  if (isUtf16(npmrc)) return [];
  const lines = npmrc.toString().split(/[\r\n]+/);
  return lines.flatMap((line) => {
    const [, key, value = ""] = /^\s*([^\s;#=][^;#=]*)(?:=([^;#]*))?/.exec(line) ?? [];
    if (key === undefined) return [];
    // `key[]` adds a value to the list `key`.
    return [{ key: unquoted(key).replace(/\[\]$/, ""), value: unquoted(value), line: line.trim() }];
  });
}

/** The project's file, if a command may add lines to it. A link can lead to the settings of other projects. */
export function editableNpmrc(directory: string): Buffer | undefined {
  const file = path.join(directory, npmrcName);
  const npmrc = lstatSync(file, { throwIfNoEntry: false })?.isFile() ? tryRead(file) : undefined;
  return npmrc === undefined || isUtf16(npmrc) ? undefined : npmrc;
}

/** Appends the lines of `offered` whose keys `own` does not set, with the line ends of `own`. */
export function withMissingSettings(own: Buffer, offered: Buffer): Buffer {
  const ownKeys = settingsIn(own).map(({ key }) => key);
  const missing = settingsIn(offered).filter(({ key }) => !ownKeys.includes(key));
  if (missing.length === 0) return own;
  const text = own.toString();
  const [lineEnd = "\n"] = /\r\n?|\n/.exec(text) ?? [];
  const endOfLastLine = /[^\r\n]$/.test(text) ? lineEnd : "";
  const added = missing.map(({ line }) => line + lineEnd).join("");
  return Buffer.concat([own, Buffer.from(endOfLastLine + added)]);
}

/** The value of `allow-git` in the project's file. For npm, the last line wins. */
export function allowedGit(directory: string): string | undefined {
  const npmrc = tryRead(path.join(directory, npmrcName)) ?? Buffer.alloc(0);
  return settingsIn(npmrc).findLast(({ key }) => key === "allow-git")?.value;
}

/** The arguments of npm that install a project's packages. The option would override an owner's `all`, which their packages can need. */
export const installArguments = (directory: string): readonly string[] =>
  allowedGit(directory) === "all" ? ["install"] : ["install", allowGitOption];

export const installCommand = (directory: string): string =>
  ["npm", ...installArguments(directory)].join(" ");
