import path from "node:path";
import { ConfigError } from "../../../config/problems/configError";
import { runPulumi } from "../../../base/pulumi/process";
import { isEncrypted } from "../../../config/names/coreSecrets";
import type { ParsedStackFile } from "../../../platform/stackFile/parsedStackFile";
import { features } from "../../../platform/features";
import { isInCode, stackCreation } from "../../../config/problems/wording";
import type { StackContext } from "../context";
import { readStack } from "../readStack";
import { editWithPulumi } from "./editWithPulumi";

export type SecretState = "set" | "missing" | "not encrypted";

/** The secrets in the file of a stack. Its other settings may be invalid. Keys include their namespace. */
export class StackSecrets {
  public readonly file: ParsedStackFile;

  public constructor(private readonly context: Pick<StackContext, "directory" | "stack" | "run">) {
    const { directory, stack } = context;
    this.file = readStack(directory, path.basename(stack), features);
  }

  public stateOf(key: string): SecretState {
    const value = this.file.config[key] ?? "";
    if (isEncrypted(value)) return "set";
    return value === "" ? "missing" : "not encrypted";
  }

  /** Pulumi writes all values again as it has read them: 1.10 becomes 1.1. @throws ConfigError with such values */
  public refuseMisreadValues(): void {
    const misread = this.file.problems.filter((problem) => problem.isMisread && !problem.isWarning);
    if (misread.length > 0) throw new ConfigError(misread, this.context.stack, this.file);
  }

  public set(key: string, value: string): Promise<void> {
    return editWithPulumi(this.context, async (onCopy) => {
      const { code, stderr } = await runPulumi(["config", "set", ...onCopy, "--secret", key], {
        stack: this.context.stack,
        cwd: this.context.directory,
        run: this.context.run,
        // Pulumi removes one line end.
        input: `${value}\n`,
        interrupts: "nobody",
      });
      if (code !== 0) throw new Error(`${key}: was not set: ${this.#explain(stderr)}`);
    });
  }

  #explain(stderr: string): string {
    const { stack } = this.context;
    const isLoggedOut = stderr.includes("PULUMI_ACCESS_TOKEN");
    if (!isLoggedOut && !stderr.includes("no stack named"))
      return stderr.trim().replace(/^error: /, "");
    const cause = isLoggedOut
      ? "Pulumi is not logged in to a state backend"
      : `the state backend has no stack ${stack}`;
    const isCreated =
      this.file.yaml.nodeAt(["encryptionsalt"]) ?? this.file.yaml.nodeAt(["secretsprovider"]);
    const creation = isLoggedOut
      ? `skip this step in a trial: the preview and the lab need no secrets. For a real cluster, run ${isInCode() ? `'pulumi login', then '${stackCreation(stack)}'` : "'hybrid init'"}`
      : stackCreation(stack);
    const fix = isCreated
      ? "log in to its backend with 'pulumi login'. If the state is lost: docs/runbooks/disaster.md#the-state-is-lost-or-corrupted"
      : creation;
    return `${cause}. Fix: ${fix}`;
  }
}
