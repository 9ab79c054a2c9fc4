import { existsSync, statSync } from "node:fs";
import { decodeLossy } from "../../../base/text";
import { tryParseJson } from "../../../base/json";
import { UsageError } from "../../base/command/exitCodes";
import type { Terminal } from "../../base/terminal/terminal";
import { bucketFields, parseSheet, quoted, type Sheet, type SheetField } from "./sheet";

const limitKiB = 64;

const hidden: readonly SheetField[] = ["secretKey", "identity", "passphrase", "authenticationKey"];

/** The owner types it as the sheet shows it, or as at the question of any other command. */
function typedPassphrase(typed: string): string {
  const isAsOnSheet = typeof tryParseJson(typed.trim()) === "string";
  return isAsOnSheet || typed.trim() === "" ? typed.trim() : quoted(typed);
}

async function typedSheet(terminal: Terminal): Promise<string> {
  terminal.note("Type the values of the sheet. Leave empty what it does not have.");
  const lines: string[] = [];
  const askFor = async (...fields: readonly SheetField[]): Promise<boolean> => {
    let hasAnswer = false;
    for (const field of fields) {
      const typed = await terminal.prompt(field, { isHidden: hidden.includes(field) });
      const answer = field === "passphrase" ? typedPassphrase(typed) : typed.trim();
      lines.push(`${field}: ${answer}`);
      hasAnswer ||= answer !== "";
    }
    return hasAnswer;
  };
  const [endpoint, ...others] = bucketFields;
  await askFor("project", "stack");
  await ((await askFor(endpoint)) ? askFor("region", ...others) : askFor("remote"));
  await askFor("identity");
  if (!(await askFor("passphrase"))) await askFor("authenticationKey");
  return lines.join("\n");
}

/** Reads a sheet from a file, from standard input, or by questions on a terminal. @throws UsageError */
export async function readSheet(terminal: Terminal, file: string | undefined): Promise<Sheet> {
  if (file === undefined && terminal.isInteractive) return parseSheet(await typedSheet(terminal));
  const isPiped = file === undefined || file === "-";
  if (!isPiped && (!existsSync(file) || statSync(file).isDirectory())) {
    throw new UsageError(`sheet: expected an existing file, got "${file}"`, "correct the path");
  }
  const bytes = await terminal.read(file ?? "-", limitKiB * 1_024);
  if (bytes === undefined) {
    throw new UsageError(
      `sheet: expected at most ${limitKiB} KiB, got more from ${isPiped ? "standard input" : `"${file}"`}`,
      "give only the text of 'hybrid sheet'",
    );
  }
  return parseSheet(decodeLossy(bytes), terminal.warn);
}
