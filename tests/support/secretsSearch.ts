import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { runningProcesses } from "../../simulation/runningProcesses";
import { formsOf } from "./secretForms";

/** A secret that must not appear in clear, and its name for the report. */
export interface Secret {
  readonly name: string;
  readonly text: string;
}

/** Removes the zeros at the end: databases preallocate their files. */
function withoutTail(content: Buffer): Buffer {
  let end = content.length;
  while (end > 0 && content[end - 1] === 0) end -= 1;
  return content.subarray(0, end);
}

/** Searches files and processes for secrets. */
export class Search {
  readonly #forms: readonly { readonly name: string; readonly form: Buffer }[];

  public constructor(secrets: readonly Secret[]) {
    // Several resources have the same secret. Each value is searched for once.
    const known = new Map(secrets.map((secret) => [secret.text, secret]));
    this.#forms = [...known.values()].flatMap(({ name, text }) =>
      formsOf(text).map((form) => ({ name, form })),
    );
  }

  /** Names of the secrets in the content. */
  public namesIn(content: Buffer): readonly string[] {
    const written = withoutTail(content);
    const found = this.#forms.filter(({ form }) => written.includes(form));
    return [...new Set(found.map(({ name }) => name))];
  }

  /**
   * Files below a directory that contain a secret, each with the names of its secrets.
   *
   * @param isExempt whether a file may contain secrets, by its path below the directory
   */
  public inFiles(directory: string, isExempt: (file: string) => boolean): readonly string[] {
    return readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => path.relative(directory, path.join(entry.parentPath, entry.name)))
      .filter((file) => !isExempt(file))
      .flatMap((file) => this.#findings(file, () => readFileSync(path.join(directory, file))));
  }

  /**
   * Processes whose arguments or environment contain a secret.
   *
   * @param mark text in the command line of the processes to search
   */
  public inProcesses(mark: string): readonly string[] {
    const marked = runningProcesses().filter(({ command }) =>
      command.some((part) => part.includes(mark)),
    );
    return marked.flatMap(({ pid }) =>
      ["cmdline", "environ"].flatMap((file) =>
        this.#findings(`/proc/${pid}/${file}`, () => readFileSync(`/proc/${pid}/${file}`)),
      ),
    );
  }

  #findings(where: string, read: () => Buffer): readonly string[] {
    let content: Buffer;
    try {
      content = read();
    } catch {
      // The process has ended or belongs to another user, or the file was removed.
      return [];
    }
    const names = this.namesIn(content);
    return names.length === 0 ? [] : [`${where}: ${names.join(", ")}`];
  }
}
