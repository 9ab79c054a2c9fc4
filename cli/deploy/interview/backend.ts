import { mkdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { textAt } from "../../../base/json";
import { shellWord } from "../../../base/shell";
import { formatValue } from "../../../config/problems/problem";
import type { PulumiCli } from "../../../base/pulumi/cli";
import type { PulumiError } from "../../../base/pulumi/error";
import { pulumiHome, userDirectory } from "../../../base/pulumi/home";
import { parseYaml } from "../../../config/file/yamlText";
import { UsageError } from "../../base/command/exitCodes";
import { tryReadJson } from "../../base/files/tryRead";
import type { StackContext } from "../../stack/context";
import { InvalidAnswer } from "./answers";
import type { Interview } from "./interview";

/** Where Pulumi keeps the state. */
export interface Backend {
  readonly url: string;
  /** Whether Pulumi uses it without `pulumi login`. */
  readonly isCurrent: boolean;
  /** Whether it is `~/.pulumi`. */
  readonly isLocal?: boolean;
}

const localUrl = ({ HOME = "" }: NodeJS.ProcessEnv): string =>
  HOME === "" || HOME === userDirectory() ? "file://~" : `file://${HOME}`;

/** A URL without its password and its parameters. */
const shown = (url: string): string => url.replace(/\/\/[^/]*@/, "//").replace(/\?.*/, "");

/** The parameters of an S3 URL hold no secret, and a login fails without its region or endpoint. */
const forLogin = (url: string): string => (/^s3:\/\/[^@]*$/.test(url) ? url : shown(url));

/** Asking Pulumi would contact Pulumi Cloud if nobody is logged in. */
function lastLogin(env: NodeJS.ProcessEnv): string | undefined {
  const { PULUMI_CREDENTIALS_PATH = "" } = env;
  const folder = PULUMI_CREDENTIALS_PATH || pulumiHome(env);
  return textAt(tryReadJson(path.join(folder, "credentials.json")), "current") || undefined;
}

/** The backend that no login can change. */
function fixedBackend(
  directory: string,
  env: NodeJS.ProcessEnv,
): readonly [string, string] | undefined {
  if (env["PULUMI_BACKEND_URL"]) return [env["PULUMI_BACKEND_URL"], "PULUMI_BACKEND_URL"];
  const { document } = parseYaml(readFileSync(path.join(directory, "Pulumi.yaml"), "utf8"));
  const url = document.getIn(["backend", "url"]);
  return typeof url === "string" ? [url, "backend.url in Pulumi.yaml"] : undefined;
}

/** Whether Pulumi has a backend without a further login. */
export const hasBackend = (directory: string, env: NodeJS.ProcessEnv): boolean =>
  (fixedBackend(directory, env) ?? lastLogin(env)) !== undefined;

function urlIn(answer: string): string {
  if (answer.includes("@") && !answer.startsWith("file:")) {
    throw new InvalidAnswer(
      "expected a URL without a user and a password",
      "run 'pulumi login' with it, then choose current",
    );
  }
  if (/^(file:\/\/[/~]|(s3|gs|azblob|https):\/\/\w)/.test(answer)) return answer;
  throw new InvalidAnswer(
    `expected local, or a URL such as s3://bucket?region=eu-central-1 or file:///folder, got ${formatValue(answer)}`,
  );
}

export async function askBackend(interview: Interview, directory: string): Promise<Backend> {
  const { env, options } = interview.setting;
  const [fixed, source] = fixedBackend(directory, env) ?? [];
  if (fixed !== undefined) {
    if ([undefined, "current", fixed].includes(options.backend as string))
      return { url: fixed, isCurrent: true };
    throw new UsageError(`--backend: has no effect while ${source} is set`, "remove one of them");
  }
  const [current, local] = [lastLogin(env), localUrl(env)];
  const choices = [
    ...(current === undefined || (current === local && options.backend !== "current")
      ? []
      : [{ value: "current", label: `In ${shown(current)}`, hint: "your current login" }]),
    {
      value: "local",
      label: "On this machine, in ~/.pulumi",
      hint: "needs no account; only this machine can deploy",
    },
  ];
  const choice = await interview.choiceOrText(
    "backend",
    choices,
    "In a bucket, or at another URL",
    urlIn,
  );
  const namedUrls = new Map([
    ["local", local],
    ["current", current ?? ""],
  ]);
  const url = namedUrls.get(choice) ?? choice;
  return { url, isCurrent: url === current, isLocal: url === local };
}

/** Says what the choice means. */
export const describeBackend = ({ url, isLocal }: Backend): readonly string[] => [
  isLocal
    ? "The state is in ~/.pulumi, so only this machine can deploy."
    : `The state is in ${shown(url)}.`,
  "It will hold the keys of the cluster, so 'hybrid up' backs it up as backup.yaml says.",
];

/** The stacks of a project in one backend. */
export class Stacks {
  public constructor(
    public readonly backend: Backend,
    private readonly context: Pick<StackContext, "pulumi" | "interruption">,
  ) {}

  public async names(): Promise<readonly string[]> {
    const { url } = this.backend;
    if (url.startsWith("file:///"))
      mkdirSync(shown(url).slice("file://".length), { recursive: true });
    const stacks = await this.#pulumi({ PULUMI_BACKEND_URL: url }).stacks();
    return stacks.map(({ name }) => name);
  }

  /** Creates the stack unless it exists, and selects it. Pulumi takes the salt of the stack file. */
  public async create(stack: string, passphrase: string): Promise<void> {
    if (!this.backend.isCurrent) await this.#pulumi().runOrFail(["login", this.backend.url]);
    const args = ["stack", "select", stack, "--create", "--secrets-provider", "passphrase"];
    await this.#pulumi({ PULUMI_CONFIG_PASSPHRASE: passphrase }).runOrFail(args);
  }

  #pulumi(variables: NodeJS.ProcessEnv = {}): PulumiCli {
    const { backend, context } = this;
    const url = shown(backend.url);
    const explain = ({ reason }: PulumiError): Error => {
      const cause = reason.replace(/^error: /, "").replaceAll(backend.url, url);
      return new Error(
        `${url}: ${cause}\nFix: run 'hybrid init --backend local', or make this work: pulumi login ${shellWord(forLogin(backend.url))}`,
      );
    };
    const env = { ...process.env, ...variables };
    return context.pulumi.with({ stack: undefined, env, signal: context.interruption, explain });
  }
}
