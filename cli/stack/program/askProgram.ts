import { existsSync, statSync } from "node:fs";
import path from "node:path";
import { type Json, objectAt, textAt } from "../../../base/json";
import { runSync } from "../../../base/processes";
import { program } from "../../../base/root";
import { isRecord, valueAt } from "../../../base/values";
import type { Entries } from "../../../config/file/stackDocument";
import { isEncrypted } from "../../../config/names/coreSecrets";
import { simulatedVariable } from "../../../config/run/simulatedRun";
import { StackFileError } from "../../../platform/stackFile/stackFile";
import { checksumOf } from "../../base/files/checksum";
import { tryRead, tryReadJson } from "../../base/files/tryRead";
import { readYaml } from "../../base/files/yamlFile";
import { projectFile } from "../project/pulumiFiles";
import { answerMark, type ProgramAnswer } from "./answer";

function yamlAt(file: string): Json | undefined {
  const bytes = tryRead(file);
  return bytes && (readYaml(bytes).value as Json);
}

/** The file that Pulumi runs. Undefined if the directory has no program. */
function entryOf(directory: string, project: Json | undefined): string | undefined {
  if (project === undefined || !existsSync(path.join(directory, "package.json"))) return undefined;
  const main = path.resolve(directory, textAt(project, "main"));
  const ofPackage = textAt(tryReadJson(path.join(main, "package.json")), "main");
  return ["", ofPackage, "index.js", "index.mjs", "index.ts", "index.mts"]
    .map((name) => path.join(main, name))
    .find((file) => existsSync(file) && statSync(file).isFile());
}

/** The configuration as the engine gives it to a program, with the defaults of `Pulumi.yaml`. Nothing is decrypted. */
function configOf(project: Json | undefined, ofStack: Entries): Readonly<Record<string, string>> {
  const defaults = Object.entries(objectAt(project, "config")).map(
    ([key, declared]): [string, unknown] => [
      key.includes(":") ? key : `${textAt(project, "name")}:${key}`,
      isRecord(declared) ? (valueAt(declared, "value") ?? valueAt(declared, "default")) : declared,
    ],
  );
  const textOf = (key: string, value: unknown): string => {
    const hidden = (_name: string, part: unknown): unknown =>
      isEncrypted(part) ? `<encrypted ${key}>` : part;
    const whole = hidden("", value);
    return typeof whole === "string" ? whole : JSON.stringify(whole, hidden);
  };
  return Object.fromEntries(
    Object.entries<unknown>({ ...Object.fromEntries(defaults), ...ofStack })
      .filter(([, value]) => value !== undefined && value !== null)
      .map(([key, value]) => [key, textOf(key, value)]),
  );
}

const digestOf = (files: readonly string[]): string =>
  files.map((file) => checksumOf(tryRead(file) ?? "")).join();

/** By the arguments of the run. An answer holds until one of its files changes. */
const answers = new Map<string, { readonly answer: ProgramAnswer; readonly digest: string }>();

/**
 * Runs the program of a project in the mode that creates nothing.
 *
 * @param ofStack the configuration in the stack's file
 * @returns undefined if the directory has no program
 * @throws StackFileError if the program ends its process
 */
export function askProgram(
  directory: string,
  stack: string,
  ofStack: Entries,
  env = process.env,
): ProgramAnswer | undefined {
  const project = yamlAt(path.join(directory, projectFile(directory)));
  const entry = entryOf(directory, project);
  if (entry === undefined) return undefined;
  const args = [entry, textAt(project, "name"), stack];
  const config = JSON.stringify(configOf(project, ofStack));
  const request = JSON.stringify([args, config]);
  const known = answers.get(request);
  if (known !== undefined && known.digest === digestOf(known.answer.files)) return known.answer;

  const { code, stdout, stderr } = runSync(
    process.execPath,
    [...program("cli/stack/program/runProgram.ts"), ...args],
    {
      cwd: path.dirname(entry),
      env: {
        ...env,
        PULUMI_CONFIG: config,
        PULUMI_NODEJS_ROOT_DIRECTORY: directory,
        [simulatedVariable]: "true",
      },
    },
  );
  const [, printed] = stdout.split(answerMark);
  if (printed === undefined) {
    const ended = `${path.relative(directory, entry)}: ended with exit code ${code} before it had stated its settings\n`;
    // The loader explains a syntax error itself.
    throw new StackFileError(`${stderr.includes(". Fix: ") ? "" : ended}${stderr}`.trim());
  }
  const answer = JSON.parse(printed) as ProgramAnswer;
  answers.set(request, { answer, digest: digestOf(answer.files) });
  return answer;
}
