import { type SyncResult } from "../../config/processes";
import { runPulumi } from "../../config/pulumiCommand";
import { BackupError } from "./backupError";

/** A stack in the output of `pulumi stack ls`. */
export interface StackInfo {
  readonly name: string;
  /** Set by Pulumi Cloud only. Other backends have lock files. */
  readonly updateInProgress?: boolean;
}

/** Runs a command, whatever its exit code. */
const run = (args: readonly string[], input?: string): Promise<SyncResult> =>
  runPulumi([...args, "--color=never"], { input });

/** @throws BackupError with the error output if the command fails */
async function output(args: readonly string[], input?: string): Promise<string> {
  const { code, stdout, stderr } = await run(args, input);
  if (code === 0) return stdout;
  throw new BackupError(`'pulumi ${args.join(" ")}' failed:\n${stderr.trim()}`);
}

/** The installed Pulumi CLI. It uses the login, the passphrase and the project of the working directory. */
export const pulumiCli = {
  run,
  output,

  /** Such as `3.259.0`. */
  version: async (): Promise<string> => (await output(["version"])).trim().replace(/^v/, ""),

  /** Such as `file:///srv/state` or `s3://bucket`. */
  backendUrl: async (): Promise<string> =>
    (JSON.parse(await output(["whoami", "--json"])) as { readonly url: string }).url,

  /** The stacks of this project. */
  stacks: async (): Promise<readonly StackInfo[]> => {
    const stacks = JSON.parse(await output(["stack", "ls", "--json"])) as StackInfo[];
    // Pulumi Cloud adds the organization before the name.
    return stacks.map((stack) => ({ ...stack, name: stack.name.split("/").at(-1) ?? stack.name }));
  },

  /** The state of a stack. Its secrets are encrypted. */
  exportState: (stack: string): Promise<string> => output(["stack", "export", "--stack", stack]),
};

export type PulumiCli = typeof pulumiCli;
