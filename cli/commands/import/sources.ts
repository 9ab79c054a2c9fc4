import { isUtf8 } from "node:buffer";
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { messageOf } from "../../../base/messageOf";
import { staysInside } from "../../../config/file/projectFile";
import { formatCount, yamlLimits } from "../../../config/file/yamlLimits";
import { decodeText } from "../../../base/text";
import { UsageError } from "../../base/command/exitCodes";
import { parseVariables, type Variables, withoutUnset, withTilde } from "./variables";

export const shown = (file: string): string => {
  const relative = path.relative(".", file) || ".";
  return relative.startsWith("../../..") ? path.resolve(file) : relative;
};

export const isFile = (file: string): boolean => existsSync(file) && statSync(file).isFile();

/** Of all services together, and likewise of all files with variables. */
export const maximumValues = 10_000;

const maximumConfigurationBytes = 65_536;
const maximumConfigurationFiles = 20;

/** Reads the files of one import, and remembers which. */
export class Sources {
  readonly #read = new Set<string>();
  #variableCount = 0;

  /** @param folder of the compose file */
  public constructor(private readonly folder: string) {}

  public get read(): readonly string[] {
    return [...this.#read];
  }

  /** Resolves a path of the compose file. */
  public pathOf(written: string): string {
    return path.resolve(
      this.folder,
      withoutUnset(withTilde(written)).replace(/^~(?=\/|$)/, homedir),
    );
  }

  /** Whether an existing file is outside the folder, or a link leads out of it. */
  public isOutside(file: string): boolean {
    return !staysInside(path.relative(realpathSync(this.folder), realpathSync(file)));
  }

  /** @throws UsageError */
  public bytes(file: string): Buffer {
    const refuse = (message: string): UsageError => new UsageError(`${shown(file)}: ${message}`);
    if (!isFile(file)) throw refuse("expected a file, got none. Fix: correct the path");
    const { size } = statSync(file);
    if (size > yamlLimits.bytes) {
      throw refuse(`expected at most 1 MiB, got ${formatCount(size)} bytes. Fix: split the file`);
    }
    try {
      const bytes = readFileSync(file);
      this.#read.add(path.resolve(file));
      return bytes;
    } catch (error) {
      const { code = "" } = error as NodeJS.ErrnoException;
      throw refuse(`expected a readable file, got the error ${code}. Fix: check its permissions`);
    }
  }

  /** @throws UsageError */
  public text(file: string): string {
    const bytes = this.bytes(file);
    try {
      return decodeText(bytes, { ignoresComments: true }).replaceAll(/\r\n?/g, "\n");
    } catch (error) {
      throw new UsageError(`${shown(file)}: ${messageOf(error)}`);
    }
  }

  public variables(file: string, outer?: Variables): Variables {
    const text = this.text(file);
    try {
      const variables = parseVariables(text, outer);
      this.#variableCount += variables.size;
      if (this.#variableCount <= maximumValues) return variables;
      throw new UsageError(
        `expected at most ${formatCount(maximumValues)} variables in the files of all services, got ${formatCount(this.#variableCount)} up to this one`,
        "remove unused variables, or import in several parts",
      );
    } catch (error) {
      throw new UsageError(`${shown(file)}: ${messageOf(error)}`);
    }
  }

  /** The text of a file as it is; undefined for a binary one. @throws UsageError */
  public plainText(file: string): string | undefined {
    const bytes = this.bytes(file);
    return isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : undefined;
  }

  /** The text of a small file in the folder. Empty for any other file, which the import does not need. */
  public configuration(file: string): string {
    try {
      if (this.isOutside(file) || statSync(file).size > maximumConfigurationBytes) return "";
      return this.plainText(file) ?? "";
    } catch {
      return "";
    }
  }

  /** The files below a directory in the folder; undefined if they are many or large, or cannot be listed. */
  public fewFilesIn(directory: string): readonly string[] | undefined {
    try {
      if (this.isOutside(directory)) return undefined;
      const [files, names] = [[] as string[], readdirSync(directory).toSorted()];
      for (const name of names) {
        if (names.length > maximumConfigurationFiles) return undefined;
        const status = statSync(path.join(directory, name));
        if (status.isDirectory()) {
          names.push(...readdirSync(path.join(directory, name)).map((child) => `${name}/${child}`));
        } else if (status.size > maximumConfigurationBytes || !/^[\w./-]+$/.test(name)) {
          return undefined;
        } else if (!/(^|\/)\.git\w+$/.test(name)) files.push(name);
      }
      return files;
    } catch {
      return undefined;
    }
  }
}
