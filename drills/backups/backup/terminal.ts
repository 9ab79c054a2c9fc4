import { spawn } from "node:child_process";
import { once } from "node:events";
import { shellWord } from "../../../cli/base/terminal/shell";
import { program } from "../../../config/root";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import { directory, variables } from "./stack";

/** What the owner types once a text appears. A function can wait first. */
export type Typing = readonly [after: string, keys: string | (() => Promise<string>)];

/** Runs a command in the project on a terminal, and checks its exit code. @returns its output */
export function onTerminal(
  context: Context,
  line: string,
  expectedCode: number,
  ...typings: readonly Typing[]
): Promise<string> {
  return context.step(`on a terminal: hybrid ${line}`, async () => {
    const words = [process.execPath, ...program("cli/main.ts"), ...line.split(" ")];
    const env = { ...process.env, ...variables, KUBECONFIG: context.stage.kubeconfigFile };
    const command = `exec ${words.map(shellWord).join(" ")}`;
    const child = spawn("script", ["-qec", command, "/dev/null"], { cwd: directory, env });
    const waiting = [...typings];
    let output = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      const [after, keys] = waiting[0] ?? [];
      if (after === undefined || keys === undefined || !output.includes(after)) return;
      waiting.shift();
      void Promise.resolve(typeof keys === "string" ? keys : keys()).then((typed) =>
        child.stdin.write(typed),
      );
    });
    const [code] = (await once(child, "close")) as [number];
    console.log(output.replaceAll("\r", "").replaceAll(/^/gm, "    | "));
    context.check("exit code, and texts that did not appear", [code, waiting], [expectedCode, []]);
    return output;
  });
}
