import { spawn } from "node:child_process";
import { once } from "node:events";
import { shellWord } from "../../../../cli/base/terminal/shell";
import { program } from "../../../../config/root";
import { nodesDirectory } from "../node";
import type { Context } from "./podDrill";

/** Starts a line of a shell, in which `hybrid` is the command. `script` gives it a terminal. */
export function start({ stage }: Context, line: string, hasTerminal = false) {
  const hybrid = [process.execPath, ...program("cli/main.ts")].map(shellWord).join(" ");
  const script = `exec 2>&1; ${line.replace(/^hybrid/, "exec hybrid").replace("hybrid", hybrid)}`;
  const env = {
    ...process.env,
    KUBECONFIG: stage.kubeconfigFile,
    KUBECACHEDIR: `${nodesDirectory}/kubectl`,
    SHELL: "/bin/sh",
  };
  const child = hasTerminal
    ? spawn("script", ["-qec", script, "/dev/null"], { env })
    : spawn("sh", ["-c", script], { env });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (output += text));
  const lines = (): readonly string[] =>
    output.split(/\r?\n/).filter((one) => one !== "" && !one.startsWith("using the cluster"));
  const ended = once(child, "close").then(([code]) => ({
    code: code as number | null,
    lines: lines(),
  }));
  return { child, lines, ended };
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
