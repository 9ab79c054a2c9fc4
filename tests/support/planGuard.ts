import { program } from "../../base/root";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { type Finished, finished } from "./engine";

export const guardScript: readonly string[] = [...program("cli/main.ts"), "plan-guard"];

/** Runs the plan guard command on temporary files. `others` maps each option to the content of its file. */
export async function guard(
  plan: string,
  others: Readonly<Record<string, string>> = {},
): Promise<Finished> {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-guard-"));
  const fileOf = (name: string, text: string): string => {
    const file = path.join(directory, name);
    writeFileSync(file, text);
    return file;
  };
  try {
    const options = Object.entries(others).flatMap(([option, text]) => [
      `--${option}`,
      fileOf(option, text),
    ]);
    return await finished(
      process.execPath,
      [...guardScript, ...options, fileOf("plan.json", plan)],
      {
        cwd: directory,
        env: process.env,
      },
    );
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The refusals in a summary, such as `quorum talos-vps-cp-0`. */
export const refusals = ({ stdout }: Finished): readonly string[] => {
  const [, refused = ""] = stdout.split("### Refused");
  const [section = ""] = refused.split(/^#/m);
  return [...section.matchAll(/^- \*\*([\w-]+)\*\* `([^`]+)`/gm)].map(
    ([, rule = "", name = ""]) => `${rule} ${name}`,
  );
};
