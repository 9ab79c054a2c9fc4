import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { programsOf, toolOf } from "../../../../cli/base/tools/recipes";
import { packageDirectory } from "../../../../base/root";
import { shellWord } from "../../../../base/shell";

/**
 * Records each start of the Pulumi CLI in a project, whichever process starts it. The project's `.tools/bin` is the
 * first folder on the PATH of a command, and plain files in it are never replaced.
 *
 * @returns the function that runs some work, and lists the arguments of the starts during it
 */
export function recordPulumiStarts(
  project: string,
): (work: () => Promise<void>) => Promise<readonly string[]> {
  const bin = path.join(project, ".tools", "bin");
  const record = path.join(project, ".tools", "pulumi-starts");
  mkdirSync(bin, { recursive: true });
  for (const name of programsOf(toolOf("pulumi"))) {
    const lines = [
      "#!/bin/sh",
      ...(name === "pulumi" ? [`echo "$*" >>${shellWord(record)}`] : []),
      `exec ${shellWord(path.join(packageDirectory, ".tools", "bin", name))} "$@"\n`,
    ];
    rmSync(path.join(bin, name), { force: true });
    writeFileSync(path.join(bin, name), lines.join("\n"), { mode: 0o700 });
  }
  return async (work) => {
    writeFileSync(record, "");
    await work();
    return readFileSync(record, "utf8").split("\n").slice(0, -1);
  };
}
