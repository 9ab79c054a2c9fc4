import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import {
  type Json,
  type JsonObject,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../../base/json";
import { Daemon, type Host } from "../../grounds/daemons/segment";
import { at } from "../../grounds/daemons/vault/configuration";

/**
 * A rendered pod on a host of the drill. Its containers are processes with their arguments, variables and files.
 * The only change is a prefix before each mount path.
 */
export class Pod {
  readonly #root: string;
  readonly #spec: JsonObject;
  readonly #paths: RegExp;

  /**
   * @param workload a Deployment or a Job among `objects`
   * @param files by their absolute path, which the kubelet or an operator would provide
   */
  public constructor(
    private readonly host: Host,
    private readonly workload: JsonObject,
    private readonly objects: readonly JsonObject[],
    files: Readonly<Record<string, string>> = {},
  ) {
    this.#root = at("pods", textAt(workload, "metadata", "name"));
    this.#spec = objectAt(workload, "spec", "template", "spec");
    const mounts = objectsAt(this.#spec, "containers").flatMap((one) =>
      objectsAt(one, "volumeMounts"),
    );
    const paths = [...mounts.map((one) => textAt(one, "mountPath")), ...Object.keys(files)];
    this.#paths = new RegExp(`(?<![\\w/.-])(${paths.join("|") || "$^"})(?![\\w-])`, "g");
    const write = (file: string, text: string): void => {
      mkdirSync(path.dirname(this.#root + file), { recursive: true });
      writeFileSync(this.#root + file, this.#moved(text));
    };
    for (const mount of mounts) {
      const directory = textAt(mount, "mountPath");
      mkdirSync(this.#root + directory, { recursive: true });
      const volume = objectsAt(this.#spec, "volumes").find(({ name }) => name === mount["name"]);
      for (const source of [volume, ...objectsAt(volume, "projected", "sources")]) {
        const secret = textAt(source, "secret", "secretName") || textAt(source, "secret", "name");
        const content = {
          ...this.#dataOf("ConfigMap", textAt(source, "configMap", "name")),
          ...this.#dataOf("Secret", secret),
        };
        for (const key of Object.keys(content)) write(`${directory}/${key}`, textAt(content, key));
      }
    }
    for (const [file, text] of Object.entries(files)) write(file, text);
  }

  #moved(text: string): string {
    return text.replaceAll(this.#paths, `${this.#root}$1`);
  }

  #dataOf(kind: "ConfigMap" | "Secret", name: string): JsonObject {
    const namespace = textAt(this.workload, "metadata", "namespace");
    const found = this.objects.find(
      (one) =>
        one["kind"] === kind &&
        textAt(one, "metadata", "name") === name &&
        textAt(one, "metadata", "namespace") === namespace,
    );
    return objectAt(found, kind === "Secret" ? "stringData" : "data");
  }

  #container(name: string): JsonObject {
    const found = objectsAt(this.#spec, "containers").find((one) => one["name"] === name);
    if (found === undefined) throw new Error(`${this.#root}: has no container ${name}`);
    return found;
  }

  public variablesOf(container: string): Readonly<Record<string, string>> {
    const valueOf = (variable: Json): string => {
      const source = valueAt(variable, "valueFrom", "secretKeyRef");
      if (source === undefined) return this.#moved(textAt(variable, "value"));
      return textAt(this.#dataOf("Secret", textAt(source, "name")), textAt(source, "key"));
    };
    const variables = objectsAt(this.#container(container), "env");
    return Object.fromEntries(variables.map((one) => [textAt(one, "name"), valueOf(one)]));
  }

  /** @param adapt gets the command and the arguments of the container, and adds the entry point of its image */
  public start(
    container: string,
    adapt = (words: readonly string[]): readonly string[] => words,
  ): Daemon {
    const { command = [], args = [] } = this.#container(container) as Record<string, string[]>;
    const words = [...command, ...args].map((word) => this.#moved(word.replaceAll("$$", "$")));
    const log = `${this.#root}/${container}.log`;
    return Daemon.start(this.host, adapt(words), log, this.variablesOf(container));
  }

  public logOf(container: string): string {
    return readFileSync(`${this.#root}/${container}.log`, "utf8");
  }
}
