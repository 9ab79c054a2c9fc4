import { FixableError } from "../fixableError";

/** Fixes by a part of the engine's error message. */
const fixes = (stack: string): Readonly<Record<string, string>> => ({
  PULUMI_ACCESS_TOKEN:
    "pulumi login <URL of the state backend>, such as 's3://your-bucket?region=eu-central-1'",
  "no stack named": `pulumi login <URL of the state backend>. For a new stack: pulumi stack init ${stack}`,
  "failed to load checkpoint: EOF": `a killed run has left an incomplete file; run hybrid recover --stack ${stack}`,
  passphrase: "export PULUMI_CONFIG_PASSPHRASE=<passphrase of the stack>",
});

/** A Pulumi command failed. The message has the command and the whole reason, but not the fix: `withFix` adds it. */
export class PulumiError extends FixableError {
  /** One line, with the end of the reason. */
  public readonly summary: string;
  public override readonly fix: string;

  public constructor(
    public readonly args: readonly string[],
    public readonly reason: string,
    stack?: string,
  ) {
    super(`'pulumi ${args.join(" ")}${stack ? ` --stack ${stack}` : ""}' failed:\n${reason}`);
    const line = reason.split("\n").at(-1)?.trim() ?? "";
    const known = Object.entries(fixes(stack ?? "<name>")).find(([part]) => line.includes(part));
    this.summary = `pulumi ${args[0] ?? ""}: ${line}`;
    this.fix = known?.[1] ?? "pulumi whoami --verbose";
  }
}

/** For `explain` in a command that may run without a login, a stack or its passphrase. */
export const withFix = (error: PulumiError, fix = error.fix): Error =>
  new FixableError(error.summary, fix, { cause: error });
