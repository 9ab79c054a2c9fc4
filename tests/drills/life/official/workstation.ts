import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { findPassphrase } from "../../../../cli/backups/keys";
import { objectsAt, tryParseJson } from "../../../../base/json";
import { PulumiCli } from "../../../../base/pulumi/cli";
import { type Conversation, converse } from "../../harness/hybrid";
import { userEnvironment } from "../../harness/npmUser";
import { stack, type Typed } from "../../harness/owner";
import { Secrets } from "./secrets";

const commandSeconds = 3_600;

/** Prints the pods and the warnings, and the logs of each pod that is not ready. */
const diagnosis = `kubectl() { command kubectl --request-timeout=30s "$@"; }
kubectl get pods --all-namespaces --output wide
kubectl get events --all-namespaces --field-selector type=Warning
kubectl get pods --all-namespaces --no-headers | while read -r namespace pod ready phase _; do
  [ "\${ready%/*}" = "\${ready#*/}" ] || [ "$phase" = Completed ] ||
    kubectl logs --namespace "$namespace" "$pod" --all-containers --prefix --ignore-errors --tail=100
done`;

/** A new user's home directory, without a tool or a plugin. `hybrid` downloads their official releases. */
export class Workstation {
  public readonly secrets = new Secrets();
  public readonly project: string;
  readonly #env: NodeJS.ProcessEnv;
  #transcript = "";
  #hasState = false;

  public constructor(home: string) {
    mkdirSync(home);
    this.project = path.join(home, "cluster");
    const { PATH, ...env } = userEnvironment(home);
    const { GITHUB_TOKEN } = process.env;
    this.secrets.addTexts([GITHUB_TOKEN ?? ""]);
    const own = [".tools/bin", "node_modules/.bin"].map((one) => path.join(this.project, one));
    this.#env = {
      ...env,
      GITHUB_TOKEN,
      PATH: [...own, PATH].join(path.delimiter),
      // Pulumi ignores HOME.
      PULUMI_HOME: path.join(home, ".pulumi"),
      PULUMI_SKIP_UPDATE_CHECK: "true",
      TERM: "dumb",
    };
  }

  public hybrid(args: readonly string[], conversation?: Conversation): Promise<Typed> {
    this.#hasState ||= args[0] === "up";
    return this.#type(["hybrid", ...args], conversation);
  }

  /** Runs lines of a shell with the credentials that `hybrid up` has written. */
  public shell(lines: string, cwd = this.project): Promise<Typed> {
    return this.#type(["sh", "-ec", lines], { cwd, variables: this.#credentials });
  }

  /** Writes `<prefix>-<name>.log` for the commands, the engine, the cluster and further texts, without secrets. */
  public async writeLogs(prefix: string, others: Readonly<Record<string, string>>): Promise<void> {
    await this.#learnSecrets();
    const cluster = this.#hasState ? await this.#diagnose() : "";
    const engine = this.#read(".tools/log/*.log").join("\n");
    const logs = { commands: this.#transcript, engine, cluster, ...others };
    mkdirSync(path.dirname(prefix), { recursive: true });
    for (const [name, text] of Object.entries(logs))
      if (text !== "") writeFileSync(`${prefix}-${name}.log`, this.secrets.hide(text));
  }

  get #credentials(): NodeJS.ProcessEnv {
    return {
      KUBECONFIG: path.join(this.project, "kubeconfig"),
      TALOSCONFIG: path.join(this.project, "talosconfig"),
    };
  }

  #run(words: readonly string[], conversation?: Conversation): Promise<Typed> {
    const options = { cwd: this.project, env: this.#env, timeoutSeconds: commandSeconds };
    return converse(words, { ...options, ...conversation });
  }

  /** Nobody gets the output before its secrets are known. */
  async #type(words: readonly string[], conversation?: Conversation): Promise<Typed> {
    const typed = words.join(" ");
    let minutes = 0;
    const progress = setInterval(() => {
      console.log(`  running for ${(minutes += 1)} min`);
    }, 60_000);
    const end = await this.#run(words, conversation).finally(() => {
      clearInterval(progress);
    });
    await this.#learnSecrets();
    this.#transcript += `$ ${typed}\n${end.output}\nexit code ${end.code}\n\n`;
    return end;
  }

  #read(pattern: string): readonly string[] {
    return globSync(pattern, { cwd: this.project, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => readFileSync(path.join(parentPath, name), "utf8"));
  }

  /** @throws Error if the state cannot be read */
  async #learnSecrets(): Promise<void> {
    this.secrets.addTexts(this.#read("keys/**"));
    if (!this.#hasState) return;
    const PULUMI_CONFIG_PASSPHRASE = findPassphrase(this.project, stack, {})?.text;
    const env = { ...this.#env, PULUMI_CONFIG_PASSPHRASE };
    const explain = ({ message }: Error): Error =>
      new Error(`no output is shown, because the secrets of the state are unknown: ${message}`);
    const pulumi = new PulumiCli({ cwd: this.project, env, stack, explain });
    this.secrets.addState(await pulumi.decryptedState());
  }

  /** Pods can print secrets that only the cluster has. */
  async #diagnose(): Promise<string> {
    const options = { variables: this.#credentials, timeoutSeconds: 300 };
    const kubeconfig = path.join(this.project, "kubeconfig");
    if (!existsSync(kubeconfig)) await this.hybrid(["credentials"], { timeoutSeconds: 300 });
    if (!existsSync(kubeconfig)) return "The deployment has written no credentials.\n";
    const list = "kubectl get secrets --all-namespaces --output json --request-timeout=30s";
    const { code, stdout } = await this.#run(["sh", "-c", list], options);
    const found = objectsAt(tryParseJson(stdout), "items");
    if (code !== 0 || found.length === 0) return "The API server does not list its Secrets.\n";
    this.secrets.addObjects(found);
    return (await this.#run(["sh", "-c", diagnosis], options)).output;
  }
}
