import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parse } from "yaml";
import { optionWords } from "../../support/optionWords";
import { root } from "../../../base/root";
import { parseStackFile } from "../../../platform/stackFile/stackText";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { type CommandInput, runHybrid } from "../../support/runHybrid";

export type Entry = Readonly<Record<string, unknown>>;

export interface Imported {
  readonly text: string;
  readonly apps: readonly Entry[];
}

export type Files = Readonly<Record<string, string | Buffer>>;
export type Options = Parameters<typeof optionWords>[0];

export function writeFiles(directory: string, files: Files): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), text);
  }
}

/** Runs the command. @returns its standard output and its standard error @throws Error with the message of a refusal */
export async function runImport(
  target: string,
  options: Options,
  given: CommandInput = { directory: root },
): Promise<readonly [string, string]> {
  const words = ["import", target, ...optionWords({ offline: true, ...options })];
  const { code, stdout, stderr } = await runHybrid(words, given);
  if (code === 2 || (code !== 0 && stdout === "")) throw new Error(stdout + stderr);
  return [stdout.trimEnd(), stderr.trimEnd()];
}

/** Runs the command on the project `shop` with these files. */
export async function imported(files: Files, options: Options = {}): Promise<Imported> {
  const scratch = mkdtempSync(path.join(tmpdir(), "import-"));
  try {
    writeFiles(path.join(scratch, "shop"), files);
    const [text] = await runImport(path.join(scratch, "shop"), options);
    return { text, apps: (parse(text) as Record<string, Entry[]> | null)?.["hybrid:apps"] ?? [] };
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

/** Matches a marked value whose question has a text. */
export const mark = (text: string): string =>
  expect.stringMatching(
    new RegExp(`^<decide: .*${text.replaceAll(/[$(){}.]/g, "\\$&")}.*>$`),
  ) as string;

/** The problems of an example's stack file after the output was appended to it. A marked value has only its path. */
export function problemsOf({ text }: Imported): readonly string[] {
  const example = readFileSync(path.join(root, "examples/Pulumi.hybrid.yaml"), "utf8");
  const file = parseStackFile(`${example}${text}\n`, features);
  const { problems, warnings } = validate(file.sections, features);
  return [
    ...file.problems,
    ...problems,
    ...warnings.filter((one) => one.path.startsWith("apps")),
  ].map(({ path: at, message }) =>
    message.startsWith("expected your decision") ? at : `${at}: ${message}`,
  );
}
