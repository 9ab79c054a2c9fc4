import { formatValue } from "../../../../config/problem";
import { projectDirectory } from "../../../../config/root";
import { findApp, hasStoppedEntry } from "../deployedApp";
import { type AppInvocation, withApplication } from "../../../stack/cluster/application";
import { UsageError } from "../../../base/command/exitCodes";
import { kubeconfigFiles } from "../../../stack/cluster/kubeconfigFiles";
import { Progress } from "../../../base/terminal/progress";
import type { CopyContext } from "./context";
import { dumpOf, loadDump } from "./database";
import { archiverOf } from "./source";
import { copyIntoVolume } from "./volume";

interface Options {
  readonly volume: string | undefined;
  readonly owner: string | undefined;
  readonly replace: boolean;
  readonly database: boolean;
}

function ownerOf(written: string): number {
  const [, id] = /^(\d{1,5})(:\1)?$/.exec(written) ?? [];
  if (id !== undefined) return Number(id);
  throw new UsageError(
    `--owner: expected the number of a user, got ${formatValue(written)}. Fix: write it as 1000`,
  );
}

/** Checks the arguments before anything is stopped. @throws UsageError */
function workOf({
  args: [, source = ""],
  options,
  interruption,
}: AppInvocation<Options>): (context: CopyContext) => Promise<void> {
  const { database, volume, replace } = options;
  if (database) {
    const other = (["volume", "owner", "replace"] as const).find((key) => Boolean(options[key]));
    if (other !== undefined)
      throw new UsageError(`--database: excludes --${other}. Fix: omit one of them`);
    const dump = dumpOf(source, interruption);
    return (context) => loadDump(context, dump);
  }
  const archiver = archiverOf(source);
  const owner = options.owner === undefined ? undefined : ownerOf(options.owner);
  return (context) => copyIntoVolume(context, archiver, { volume, owner, replace });
}

export function run(invocation: AppInvocation<Options>): Promise<number> {
  const work = workOf(invocation);
  process.chdir(projectDirectory());
  return withApplication(invocation, async ({ name, connection, interruption }) => {
    const app = await findApp(connection, name, process.cwd());
    const progress = new Progress();
    await work({ app, kubeconfig: kubeconfigFiles(), progress, interruption });
    if (hasStoppedEntry(app))
      progress.say("After the last copy, remove 'stopped: true', and run 'hybrid up'.");
  });
}
