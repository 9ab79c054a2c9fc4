import { existsSync } from "node:fs";
import path from "node:path";
import { marksIn } from "../../../platform/apps/checks/markedValues";
import { projectDirectory } from "../../../base/root";
import type { ParsedStackFile } from "../../../platform/stackFile/parsedStackFile";
import { textOrEmpty, valueAt } from "../../../base/values";
import { isMisdecoded } from "../../../base/text";
import { settingsPlace } from "../../../config/problems/wording";
import { UsageError } from "../../base/command/exitCodes";
import type { StackContext } from "../../stack/context";
import { withAdditions } from "../../stack/project/stackEdit";
import { selectStack } from "../../stack/selectStack";
import { readForEdit, writeSettings } from "../../stack/project/writeSettings";
import { StackSecrets } from "../../stack/project/stackSecrets";
import { encrypted } from "./encryption";
import { compact, entryListLines, remarkLines } from "./print";
import { asList } from "./service";
import type { Translation } from "./translate";

/** The values of each key `config` below a value. */
function namedKeys(value: unknown): readonly string[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, below]) =>
    key === "config" && typeof below === "string" ? below : namedKeys(below),
  );
}

const entryName = (entry: unknown): string =>
  textOrEmpty(valueAt(entry, "name") ?? valueAt(entry, "use"));

/** The stack that `--write` adds to. */
export class TargetStack {
  readonly #context: StackContext;
  readonly #file: ParsedStackFile;

  /** @throws UsageError outside of a project */
  public constructor({ open }: Pick<StackContext, "open">, given: string | undefined) {
    const directory = projectDirectory();
    if (!existsSync(path.join(directory, "Pulumi.yaml"))) {
      throw new UsageError(
        `--write: expected a project, got no Pulumi.yaml in ${process.cwd()} or above`,
        "change into your project, and name the compose file by its path",
      );
    }
    const stack = selectStack(directory, given);
    this.#context = open({ directory, stack });
    this.#file = readForEdit(this.#context);
  }

  public get site(): string {
    const sites = asList(this.#file.sections["nodes"]).map((node) => valueAt(node, "site"));
    return sites.includes("vps") && !sites.includes("home") ? "vps" : "home";
  }

  /**
   * A key that an entry names is taken even before it has a value.
   *
   * @param imported the names of the new entries. A program can have them from an earlier run, and they keep their keys
   */
  public takenKeys(imported: () => readonly string[]): readonly string[] {
    const { config, sections, program } = this.#file;
    const own = program === undefined ? [] : imported();
    const apps = asList(sections["apps"]).filter((entry) => !own.includes(entryName(entry)));
    const stored = Object.keys(config).flatMap((key) => /^apps:(.+)/.exec(key)?.[1] ?? []);
    return [...stored, ...namedKeys({ ...sections, apps })];
  }

  /** Stores the secrets that the entries of a program name. @returns their keys */
  async #storeNamed(values: ReadonlyMap<string, string>): Promise<readonly string[]> {
    const named = namedKeys(this.#file.sections).map((key) => `apps:${key}`);
    const wanted = [...values].filter(([key]) => named.includes(key));
    if (wanted.length > 0)
      await this.#context.prepare({ tools: ["pulumi"], passphrase: "required" });
    for (const [key, value] of wanted) await new StackSecrets(this.#context).set(key, value);
    return wanted.map(([key]) => key);
  }

  /** Replaces the file in one step. @returns the lines of the report */
  public async add(translation: Translation): Promise<readonly string[]> {
    const { stack, interruption } = this.#context;
    const file = this.#file;
    const name = settingsPlace(stack);
    const refusal = (reason: string, fix: string): UsageError =>
      new UsageError(`${name}: ${reason}; nothing was written`, fix);
    const names = translation.apps.map(({ pod }) => pod.name);
    const taken = asList(file.sections["apps"])
      .map(entryName)
      .filter((written) => names.includes(written));
    const isContinued = file.program !== undefined && names.every((own) => taken.includes(own));
    if (taken.length > 0 && !isContinued) {
      const fix =
        "remove that entry, or give the service or the project another name in the compose file";
      throw refusal(`hybrid:apps already has ${taken.join(", ")}`, fix);
    }
    const values = new Map([...translation.secrets].map(([key, value]) => [`apps:${key}`, value]));
    for (const [key, value] of values) {
      if (!isMisdecoded(value)) continue;
      const reason = `${key}: expected a text in UTF-8, got binary data or another encoding`;
      throw refusal(reason, "save the file with this value as UTF-8");
    }
    const entries = translation.apps.map(({ entry }) => compact(entry));
    const write = async (): Promise<readonly string[]> => {
      const lines = [...remarkLines(translation), ...entryListLines(translation)];
      // A program stops here, and the next run stores its secrets.
      const secrets = file.program ? new Map() : await encrypted(this.#context, file, values);
      const text = withAdditions(file, { entries, lines, secrets });
      if (text === undefined) {
        const fix =
          "write 'config' and 'hybrid:apps' as indented blocks without anchors, or omit --write and paste the output";
        throw refusal("the entries cannot be added without a change of other values", fix);
      }
      interruption.throwIfAborted();
      if (readForEdit(this.#context).text !== file.text) {
        throw refusal("the file has changed meanwhile", "repeat the command");
      }
      const notes = lines.flatMap((line) => /^# (.*)/.exec(line)?.[1] ?? []);
      writeSettings(this.#context, text, { notes });
      return [...values.keys()];
    };
    const stored = await (isContinued ? this.#storeNamed(values) : write());

    const marks = marksIn(entries, []).length;
    const given = new Set(
      translation.apps.flatMap(({ givenSecrets }) => givenSecrets.map(([key]) => key)),
    );
    const hasData = entries.some(
      (entry) => valueAt(entry, "volumes") ?? valueAt(entry, "database"),
    );
    return [
      `${isContinued ? "The program already has" : `Added to ${name}`}: ${names.join(", ")}.`,
      ...(stored.length > 0 ? [`Stored encrypted: ${stored.join(", ")}.`] : []),
      "Next:",
      `  Read the comments of the entries${marks > 0 ? `, and replace each value <decide: …>, ${marks} in all` : ""}.`,
      ...[...given].map((key) => `  hybrid secret set apps:${key} --stack ${stack}`),
      ...(hasData
        ? [
            "  For old data, add 'stopped: true' before the first 'hybrid up', and see 'hybrid app copy --help'.",
          ]
        : []),
      `  hybrid preview --stack ${stack}`,
    ];
  }
}
