import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../../base/root";
import { isAccepted } from "./accepted";
import type { Dialect, Script } from "./renderedScripts";

/** A script, and the file from which the linter reads it. */
export interface ScriptFile extends Script {
  readonly file: string;
}

interface Comment {
  readonly file: string;
  readonly line: number;
  readonly code?: number;
  readonly message: string;
}

type Linter = (files: readonly string[]) => readonly Comment[];

/** Both linters exit with 1 if they have findings. Pyflakes also does if it crashes. */
function runLinter(program: string, args: readonly string[]): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    cwd: root,
    encoding: "utf8",
  });
  if (status === 0 || (status === 1 && !stderr.startsWith("Traceback"))) return stdout + stderr;
  throw new Error(
    `${program}: ${error?.message ?? stderr}. Fix: run tools/scripts/packages.sh program`,
  );
}

function shellCheck(...options: readonly string[]): Linter {
  const common = ["--norc", "--format=json1", "--external-sources", "--source-path=SCRIPTDIR"];
  return (files) => {
    const output = runLinter("shellcheck", [...common, ...options, ...files]);
    return (JSON.parse(output) as { readonly comments: readonly Comment[] }).comments;
  };
}

const pyflakes: Linter = (files) =>
  [...runLinter("pyflakes3", files).matchAll(/^(.+?):(\d+):(?:\d+:?)? (.*)/gm)].map(
    ([, file = "", line, message = ""]) => ({ file, line: Number(line), message }),
  );

const linters: Readonly<Record<Dialect, Linter>> = {
  // POSIX lacks `local`, but dash and BusyBox have it.
  sh: shellCheck("--shell=sh", "--exclude=SC3043"),
  // ShellCheck 0.9 does not know BusyBox, whose shell is a dash with `set -o pipefail`.
  busybox: shellCheck("--shell=dash", "--exclude=SC3040"),
  bash: shellCheck("--shell=bash"),
  python: pyflakes,
};

/** @throws Error if a linter is missing */
export const findingsInFiles = (scripts: readonly ScriptFile[]): readonly string[] =>
  Object.entries(linters).flatMap(([dialect, lint]) => {
    const own = scripts.filter((script) => script.dialect === dialect);
    if (own.length === 0) return [];
    return lint(own.map(({ file }) => file)).flatMap(({ file, line, code, message }) => {
      const { origin = file, text = "" } = own.find((script) => script.file === file) ?? {};
      const source = text.split("\n")[line - 1] ?? "";
      if (isAccepted(code ?? message, source, origin)) return [];
      return [`${origin}:${line}: ${message}${code ? ` (SC${code})` : ""}\n${source}`];
    });
  });

/** Lints each distinct text once. */
export function findingsIn(scripts: readonly Script[]): readonly string[] {
  const distinct = new Map(scripts.map((script) => [`${script.dialect} ${script.text}`, script]));
  const directory = mkdtempSync(path.join(tmpdir(), "scripts-"));
  try {
    const files = [...distinct.values()].map((script, index) => ({
      ...script,
      file: path.join(directory, String(index)),
    }));
    for (const { file, text } of files) writeFileSync(file, text);
    return findingsInFiles(files);
  } finally {
    rmSync(directory, { recursive: true });
  }
}
