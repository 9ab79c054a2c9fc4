import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parse } from "yaml";
import { run } from "../../../cli/import/run";
import { root } from "../../../config/root";
import { parseStackFile } from "../../../config/stackText";
import { validate } from "../../../config/validate";
import { features } from "../../../features";

export type Entry = Readonly<Record<string, unknown>>;

export interface Imported {
  readonly text: string;
  readonly apps: readonly Entry[];
}

/** Runs the command on the project `shop` with these files. */
export async function imported(
  files: Readonly<Record<string, string | Buffer>>,
  options: { readonly domain?: string; readonly offline?: boolean } = {},
): Promise<Imported> {
  const scratch = mkdtempSync(path.join(tmpdir(), "import-"));
  const directory = path.join(scratch, "shop");
  const log = jest.spyOn(console, "log").mockImplementation(() => undefined);
  const progress = jest.spyOn(console, "error").mockImplementation(() => undefined);
  try {
    mkdirSync(directory);
    for (const [name, text] of Object.entries(files))
      writeFileSync(path.join(directory, name), text);
    const defaults = { domain: undefined, site: undefined, envFile: undefined, offline: true };
    await run({ args: [directory], options: { ...defaults, ...options } });
    const text = log.mock.calls.join("\n");
    return { text, apps: (parse(text) as Record<string, Entry[]> | null)?.["hybrid:apps"] ?? [] };
  } finally {
    log.mockRestore();
    progress.mockRestore();
    rmSync(scratch, { recursive: true });
  }
}

/** The problems of an example's stack file after the output was appended to it. */
export function problemsOf({ text }: Imported): readonly string[] {
  const example = readFileSync(path.join(root, "examples/Pulumi.hybrid.yaml"), "utf8");
  const file = parseStackFile(`${example}${text}\n`, features);
  const { problems, warnings } = validate(file.sections, features);
  return [
    ...file.problems,
    ...problems,
    ...warnings.filter((one) => one.path.startsWith("apps")),
  ].map((problem) => `${problem.path}: ${problem.message}`);
}
