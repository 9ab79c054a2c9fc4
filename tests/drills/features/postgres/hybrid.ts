import { run } from "../../../../base/processes";
import { program } from "../../../../base/root";
import type { Context } from "../../grounds/realNode/pods/podDrill";

/** Runs `hybrid postgres` with an answer to its question. @returns its exit code and output */
export async function hybrid({ stage }: Context, answer: string, ...args: readonly string[]) {
  const env = { ...process.env, KUBECONFIG: stage.kubeconfigFile };
  const file = program("tests/drills/features/postgres/runCommand.ts");
  const onOutput = (text: string): void => void process.stdout.write(text);
  return run(process.execPath, [...file, ...args], { env, input: `${answer}\n`, onOutput });
}

export async function backUp(context: Context, ...args: readonly string[]): Promise<void> {
  context.check("base backups", (await hybrid(context, "", ...args, "backup")).code, 0);
}
