import { pulumiArguments } from "../../config/pulumiCommand";
import { type CheckContext, UnavailableError } from "./checkContext";

/** Fixes by a part of the engine's error message. */
const fixes = (stack: string): Readonly<Record<string, string>> => ({
  PULUMI_ACCESS_TOKEN: "pulumi login <URL of the state backend>, such as s3://your-bucket",
  "no stack named": `pulumi login <URL of the state backend>. For a new stack: pulumi stack init ${stack}`,
  passphrase: "export PULUMI_CONFIG_PASSPHRASE=<passphrase of the stack>",
});

/**
 * Runs a Pulumi command and parses its JSON output.
 *
 * @throws UnavailableError with the last line of the engine's error message
 */
export async function pulumiJson(
  { run, stack }: Pick<CheckContext, "run" | "stack">,
  ...args: readonly string[]
): Promise<unknown> {
  const { code, stdout, stderr } = await run("pulumi", pulumiArguments(args));
  if (code === 0) return JSON.parse(stdout);
  const reason = stderr.trim().split("\n").at(-1)?.trim() ?? "";
  const [, fix] = Object.entries(fixes(stack)).find(([part]) => reason.includes(part)) ?? [];
  throw new UnavailableError(
    `pulumi ${args[0] ?? ""}: ${reason}`,
    fix ?? "pulumi whoami --verbose",
  );
}
