import { existsSync } from "node:fs";
import path from "node:path";
import { marksIn } from "../../../platform/apps/checks/markedValues";
import { projectDirectory } from "../../../base/root";
import { readParsedStack, readStackFile } from "../../../platform/stackFile/stackFile";
import type { ParsedStackFile } from "../../../platform/stackFile/parsedStackFile";
import { textOrEmpty, valueAt } from "../../../base/values";
import { isMisdecoded } from "../../../base/text";
import { features } from "../../../platform/features";
import { UsageError } from "../../base/command/exitCodes";
import { rewriteFile } from "../../base/files/newFile";
import type { StackContext } from "../../stack/context";
import { withAdditions } from "../../stack/project/stackEdit";
import { selectStack } from "../../stack/selectStack";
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

/** The stack file that `--write` adds to. */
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
    this.#file = readParsedStack(directory, stack, features);
  }

  public get site(): string {
    const sites = asList(this.#file.sections["nodes"]).map((node) => valueAt(node, "site"));
    return sites.includes("vps") && !sites.includes("home") ? "vps" : "home";
  }

  /** A key that an entry names is taken even before it has a value. */
  public get takenKeys(): readonly string[] {
    const { config, sections } = this.#file;
    const stored = Object.keys(config).flatMap((key) => /^apps:(.+)/.exec(key)?.[1] ?? []);
    return [...stored, ...namedKeys(sections)];
  }

  /** Replaces the file in one step. @returns the lines of the report */
  public async add(translation: Translation): Promise<readonly string[]> {
    const { directory, stack, interruption } = this.#context;
    const file = this.#file;
    const name = `Pulumi.${stack}.yaml`;
    const refusal = (reason: string, fix: string): UsageError =>
      new UsageError(`${name}: ${reason}; nothing was written`, fix);
    const names = translation.apps.map(({ pod }) => pod.name);
    const taken = asList(file.sections["apps"])
      .map((entry) => textOrEmpty(valueAt(entry, "name") ?? valueAt(entry, "use")))
      .filter((entryName) => names.includes(entryName));
    if (taken.length > 0) {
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
    const text = withAdditions(file, {
      entries,
      lines: [...remarkLines(translation), ...entryListLines(translation)],
      secrets: await encrypted(this.#context, file, values),
    });
    if (text === undefined) {
      const fix =
        "write 'config' and 'hybrid:apps' as indented blocks without anchors, or omit --write and paste the output";
      throw refusal("the entries cannot be added without a change of other values", fix);
    }
    interruption.throwIfAborted();
    if (readStackFile(directory, stack) !== file.text) {
      throw refusal("the file has changed meanwhile", "repeat the command");
    }
    rewriteFile(path.join(directory, name), text);

    const marks = marksIn(entries, []).length;
    const given = new Set(
      translation.apps.flatMap(({ givenSecrets }) => givenSecrets.map(([key]) => key)),
    );
    const hasData = entries.some(
      (entry) => valueAt(entry, "volumes") ?? valueAt(entry, "database"),
    );
    return [
      `Added to ${name}: ${names.join(", ")}.`,
      ...(values.size > 0 ? [`Stored encrypted: ${[...values.keys()].join(", ")}.`] : []),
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
