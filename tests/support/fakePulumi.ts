import { PulumiCli, type PulumiResult, type StackInfo } from "../../base/pulumi/cli";
import type { PulumiOptions } from "../../base/pulumi/process";
import type { StateResource } from "../../base/pulumi/state";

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

/** What `pulumi stack ls --json` prints. Also a stack that was never deployed can have `lastUpdate`. */
export const stackListText = (stacks: readonly StackInfo[]): string =>
  JSON.stringify(stacks.map((stack) => ({ lastUpdate: "2020-01-01T00:00:00.000Z", ...stack })));

/** The program `pulumi` with Pulumi Cloud and these stacks. `answer` gets the commands for one stack. */
export function pulumiProgram(stacks: readonly StackInfo[], answer: Answer) {
  const texts: Readonly<Record<string, string>> = {
    version: "v3.259.0\n",
    "whoami --json": '{"url": "https://api.pulumi.com"}',
    "stack ls --json": stackListText(stacks),
  };
  return (all: readonly string[], options: PulumiOptions): Partial<PulumiResult> => {
    const at = all.indexOf("--stack");
    const args = (at < 0 ? all : all.toSpliced(at, 2)).filter((arg) => arg !== "--non-interactive");
    const stdout = texts[args.join(" ")];
    if (stdout !== undefined) return { stdout };
    return answer(args, at < 0 ? options : { ...options, stack: all[at + 1] });
  };
}

export const fakeBackend = (stacks: readonly StackInfo[], answer: Answer): PulumiCli =>
  fakePulumi(pulumiProgram(stacks, answer));
