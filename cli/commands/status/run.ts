import type { Invocation } from "../../base/command/definition";
import { kubeconfigFiles } from "../../stack/cluster/kubeconfigFiles";
import { Progress } from "../../base/terminal/progress";
import { clusterStatus } from "../../health/status/clusterStatus";
import type { Wanted } from "../../health/status/context";
import { exitCodeOfReport } from "../../health/status/report";
import { statusScreen } from "../../health/status/screen";
import { wantedOf } from "../../stack/wantedSettings";

/** @param files as in KUBECONFIG @returns the exit code */
export async function printStatus(wanted: Wanted, files: string, json: boolean): Promise<number> {
  const read = () => clusterStatus(wanted, files);
  // Scripts get no line of progress.
  const { report } = await (process.stderr.isTTY
    ? new Progress({ screen: process.stderr }).phase("reading the cluster", read)
    : read());
  const exitCode = exitCodeOfReport(report);
  const document = { stack: wanted.stack, exitCode, ...report };
  console.log(json ? JSON.stringify(document, undefined, 2) : statusScreen(report));
  return exitCode;
}

export function run({
  directory,
  stack,
  options,
}: Invocation<{ readonly json: boolean }>): Promise<number> {
  return printStatus(wantedOf(directory, stack), kubeconfigFiles(), options.json);
}
