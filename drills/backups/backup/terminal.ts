import type { Context } from "../../grounds/realNode/pods/podDrill";
import { hybrid, type Reaction } from "../../harness/hybrid";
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
    const waiting = new Map(typings);
    const answers = typings.map(([after, keys]): [string, Reaction] => [
      after,
      async (command) => {
        waiting.delete(after);
        command.stdin?.write(typeof keys === "string" ? keys : await keys());
      },
    ]);
    const { code, output } = await hybrid(line.split(" "), {
      cwd: directory,
      variables: { ...variables, KUBECONFIG: context.stage.kubeconfigFile },
      isTerminal: true,
      at: Object.fromEntries(answers),
    });
    console.log(output.replaceAll("\r", "").replaceAll(/^/gm, "    | "));
    context.check(
      "exit code, and texts that did not appear",
      [code, [...waiting.keys()]],
      [expectedCode, []],
    );
    return output;
  });
}
