import { Progress } from "../../base/terminal/progress";
import { clusterStatus } from "./clusterStatus";
import type { Wanted } from "../../stack/wantedSettings";
import { exitCodeOfReport } from "./report";
import { statusScreen } from "./screen";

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
