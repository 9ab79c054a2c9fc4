import type { ChildProcess } from "node:child_process";
import type { Writable } from "node:stream";
import { nodesDirectory } from "../node";
import { shell } from "../../../harness/hybrid";
import type { Context } from "./podDrill";

/** Starts a line of a shell. `child` is the command if the line starts with it. */
export function start({ stage }: Context, line: string, isTerminal = false) {
  let [child, output]: [ChildProcess | undefined, string] = [undefined, ""];
  const lines = (): readonly string[] =>
    output.split(/\r?\n/).filter((one) => one !== "" && !one.startsWith("using the cluster"));
  const ended = shell(`exec 2>&1; ${line.replace(/^hybrid/, "exec hybrid")}`, {
    variables: { KUBECONFIG: stage.kubeconfigFile, KUBECACHEDIR: `${nodesDirectory}/kubectl` },
    isTerminal,
    at: {},
    onStart: (started) => (child = started),
    onOutput: (text) => (output += text),
  }).then(({ code }) => ({ code, lines: lines() }));
  return { child: child as unknown as ChildProcess & { readonly stdin: Writable }, lines, ended };
}

export function run(context: Context, line: string) {
  const { child, ended } = start(context, line);
  child.stdin.end();
  return ended;
}

export async function prints(
  context: Context,
  line: string,
  code: number,
  ...lines: readonly string[]
) {
  context.check(line, await run(context, line), { code, lines });
}

export async function refuses(context: Context, line: string, code: number, text: string) {
  const result = await run(context, line);
  const said = result.lines.join("\n");
  context.check(line, [result.code, said.includes(text) ? text : said], [code, text]);
}
