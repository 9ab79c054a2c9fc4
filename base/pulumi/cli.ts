import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { z } from "zod";
import type { JsonObject } from "../json";
import type { RunResult } from "../processes";
import { decryptState } from "./decryptState";
import { PulumiError } from "./error";
import { type PulumiOptions, runPulumi, runPulumiSync } from "./process";
import { type ExportedState, parseState, type StateResource } from "./state";

export type PulumiResult = Pick<RunResult, "code" | "stdout" | "stderr" | "output">;

interface CliOptions extends PulumiOptions {
  /** Gives the error to throw if Pulumi fails. */
  readonly explain?: (error: PulumiError) => Error;
  /** In place of `runPulumi`, for a caller that watches the process. */
  readonly start?: (args: readonly string[], options: PulumiOptions) => Promise<PulumiResult>;
}

const stackSchema = z.object({
  // Pulumi Cloud adds the organization before the name.
  name: z.string().transform((name) => path.posix.basename(name)),
  lastUpdate: z.string().optional(),
  /** Set by Pulumi Cloud only. Other backends have lock files. */
  updateInProgress: z.boolean().optional(),
});
export type StackInfo = z.infer<typeof stackSchema>;

const configSchema = z.record(
  z.string(),
  z.object({
    value: z.string().optional(),
    objectValue: z.unknown().optional(),
    secret: z.boolean().default(false),
  }),
);
export type DecryptedConfig = z.infer<typeof configSchema>;

const updateSchema = z.object({
  kind: z.string(),
  result: z.string().optional(),
  /** Has `pulumi.flag.<name>` for each flag of the command. */
  environment: z.record(z.string(), z.string()).nullish(),
  config: configSchema,
});

const exportArguments = ["stack", "export"];

/** The error of `JSON.parse` would quote the text, which can contain secrets. */
function parseJson<T>(schema: z.ZodType<T>, args: readonly string[], text: string): T {
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    throw new PulumiError(args, "its output is not the expected JSON");
  }
}

/**
 * The command that decrypts a temporary copy of a stack file. If a file has no salt, the engine adds a new one before
 * it finds that it cannot decrypt the secrets. The stack file would then no longer match any backup.
 */
function decryption(text: string): { readonly args: string[]; readonly remove: () => void } {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-settings-"));
  const copy = path.join(directory, "stack.yaml");
  writeFileSync(copy, text);
  return {
    args: ["config", "--json", "--show-secrets", "--config-file", copy],
    remove: () => {
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/**
 * The installed Pulumi CLI, by default with the login, the passphrase and the project of this process.
 * Each method but `run` throws a `PulumiError` if Pulumi fails, or what `explain` returns for it.
 */
export class PulumiCli {
  public constructor(private readonly options: CliOptions = {}) {}

  public with(options: CliOptions): PulumiCli {
    return new PulumiCli({ ...this.options, ...options });
  }

  /** Runs a command, such as `["cancel", "--yes"]`, whatever its exit code. */
  public async run(args: readonly string[]): Promise<PulumiResult> {
    const { start = runPulumi, signal } = this.options;
    const result = await start(args, this.options);
    signal?.throwIfAborted();
    return result;
  }

  /** @returns the standard output. An error includes it too, unless the command is a query */
  public async runOrFail(args: readonly string[]): Promise<string> {
    const { code, stdout, stderr, output } = await this.run(args);
    if (code === 0) return stdout;
    const { stack, explain, isQuery } = this.options;
    const error = new PulumiError(args, (isQuery ? stderr : output).trim(), stack);
    throw explain?.(error) ?? error;
  }

  /** Such as `3.259.0`. */
  public async version(): Promise<string> {
    return (await this.#withoutStack.#query(["version"])).trim().replace(/^v/, "");
  }

  /** Such as `file:///srv/state` or `s3://bucket`. */
  public async backendUrl(): Promise<string> {
    const schema = z.object({ url: z.string() });
    return (await this.#withoutStack.#json(schema, ["whoami", "--json"])).url;
  }

  /** The stacks of the project. */
  public stacks(): Promise<readonly StackInfo[]> {
    return this.#withoutStack.#json(z.array(stackSchema), ["stack", "ls", "--json"]);
  }

  /** The state as Pulumi prints it. Its secrets are encrypted. */
  public stateText(): Promise<string> {
    return this.#query(exportArguments);
  }

  /** Its secrets are encrypted. */
  public async state(): Promise<ExportedState> {
    return parseState(await this.stateText());
  }

  /** `unwrapSecrets` returns the values of its secrets. */
  public async decryptedState(): Promise<ExportedState> {
    const passphrase = (this.options.env ?? process.env)["PULUMI_CONFIG_PASSPHRASE"];
    // Pulumi would derive the key of the passphrase once more.
    const state = passphrase ? decryptState(await this.state(), passphrase) : undefined;
    return state ?? parseState(await this.#query([...exportArguments, "--show-secrets"]));
  }

  public async importState(state: ExportedState | string): Promise<void> {
    const input = typeof state === "string" ? state : JSON.stringify(state);
    await this.with({ input }).runOrFail(["stack", "import"]);
  }

  /** The stack outputs, with secrets in clear; empty before the first deployment. */
  public outputs(): Promise<Readonly<Record<string, unknown>>> {
    const args = ["stack", "output", "--json", "--show-secrets"];
    return this.#json(z.record(z.string(), z.unknown()), args);
  }

  /** The latest runs that have changed the state, the newest first. Their secrets are in clear. */
  public history(): Promise<readonly z.infer<typeof updateSchema>[]> {
    const args = ["stack", "history", "--json", "--show-secrets", "--page-size", "100"];
    return this.#json(z.array(updateSchema), args);
  }

  /** @param text of the stack file */
  public decryptedConfig(text: string): Promise<DecryptedConfig> {
    const { args, remove } = decryption(text);
    return this.#json(configSchema, args).finally(remove);
  }

  get #withoutStack(): PulumiCli {
    return this.with({ stack: undefined });
  }

  #query(args: readonly string[]): Promise<string> {
    return this.with({ isQuery: true }).runOrFail(args);
  }

  async #json<T>(schema: z.ZodType<T>, args: readonly string[]): Promise<T> {
    return parseJson(schema, args, await this.#query(args));
  }
}

/* For code that cannot wait, such as the program while it loads its settings. */

type SyncOptions = Pick<PulumiOptions, "stack" | "cwd">;

/** The resources in the state, with encrypted secrets; undefined if Pulumi cannot export it. */
export function resourcesSync(options: SyncOptions): readonly StateResource[] | undefined {
  const { code, stdout } = runPulumiSync(exportArguments, options);
  return code === 0 ? parseState(stdout).deployment.resources : undefined;
}

/** @param text of the stack file @throws PulumiError */
export function decryptedConfigSync(text: string, options: SyncOptions): DecryptedConfig {
  const { args, remove } = decryption(text);
  const { code, stdout, stderr } = runPulumiSync(args, options);
  remove();
  if (code !== 0) throw new PulumiError(args, stderr.trim(), options.stack);
  return parseJson(configSchema, args, stdout);
}

/** The resources of an exported state; undefined if it cannot be read. */
export type ReadState = () => readonly JsonObject[] | undefined;

/** The engine returns the state only asynchronously, so this asks the CLI. */
export const stateReader =
  (stack: string, cwd?: string): ReadState =>
  () =>
    resourcesSync({ stack, cwd }) as ReturnType<ReadState>;
