import { PulumiCli, type PulumiResult, type StackInfo } from "../../config/pulumi/cli";
import type { PulumiOptions } from "../../config/pulumi/process";
import type { StateResource } from "../../config/pulumi/state";

export type Answer = (args: readonly string[], options: PulumiOptions) => Partial<PulumiResult>;

/** Replaces only the process, so arguments, parsing and errors are the real ones. */
export const fakePulumi = (answer: Answer, real = new PulumiCli()): PulumiCli =>
  real.with({
    start: (args, options) => {
      const { code = 0, stdout = "", stderr = "" } = answer(args, options);
      return Promise.resolve({ code, stdout, stderr, output: stdout + stderr });
    },
  });

/** What `pulumi stack export` prints. */
export const stateText = (resources: readonly StateResource[]): string =>
  JSON.stringify({ version: 3, deployment: { resources } });

/** Pulumi Cloud with these stacks. `answer` gets the commands for one stack. */
export function fakeBackend(stacks: readonly StackInfo[], answer: Answer): PulumiCli {
  const texts: Readonly<Record<string, string>> = {
    version: "v3.259.0\n",
    "whoami --json": '{"url": "https://api.pulumi.com"}',
    "stack ls --json": JSON.stringify(stacks),
  };
  return fakePulumi((args, options) => {
    const stdout = texts[args.join(" ")];
    return stdout === undefined ? answer(args, options) : { stdout };
  });
}
