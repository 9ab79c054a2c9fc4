import { existsSync, readFileSync, statSync } from "node:fs";
import { decodeText } from "../../../config/yamlText";
import { UsageError } from "../../base/command/exitCodes";
import { bucketFields, parseSheet, type Sheet, type SheetField } from "./sheet";

const hidden: readonly SheetField[] = ["secretKey", "identity", "passphrase", "authenticationKey"];

/** An empty answer means that the sheet has no such line. */
async function ask(field: SheetField): Promise<string> {
  const { password, text } = await import("@clack/prompts");
  const options = { message: field, output: process.stderr };
  const answer: unknown = await (hidden.includes(field) ? password(options) : text(options));
  if (typeof answer === "symbol") throw new Error("interrupted: nothing was changed");
  return typeof answer === "string" ? answer.trim() : "";
}

async function typedSheet(): Promise<string> {
  process.stderr.write("Type the values of the sheet. Leave empty what it does not have.\n");
  const lines: string[] = [];
  const askFor = async (...fields: readonly SheetField[]): Promise<boolean> => {
    let hasAnswer = false;
    for (const field of fields) {
      const answer = await ask(field);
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
export async function readSheet(file: string | undefined): Promise<Sheet> {
  if (file === undefined && process.stdin.isTTY) return parseSheet(await typedSheet());
  if (file !== undefined && file !== "-" && (!existsSync(file) || statSync(file).isDirectory())) {
    throw new UsageError(`sheet: expected an existing file, got "${file}". Fix: correct the path`);
  }
  return parseSheet(decodeText(readFileSync(file === undefined || file === "-" ? 0 : file)));
}
