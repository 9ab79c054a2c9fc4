import { ApiError, UnreachableError } from "../../../components/shared/kubernetes/connection";
import { Progress } from "../../base/terminal/progress";
import type { Terminal } from "../../base/terminal/terminal";
import { UnavailableError } from "../../base/unavailableError";
import type { Wanted } from "../../stack/wantedSettings";
import type { ClusterReader } from "../pods/podReport";
import { statusThrough } from "./clusterStatus";
import { noQuorum } from "./components/etcd";
import type { TalosAccess } from "./reboots";
import { exitCodeOfReport } from "./report";
import { statusScreen } from "./screen";

/** Without etcd, an API server stays silent, or answers with an error of its own. */
const mayBeOfEtcd = (error: unknown): boolean =>
  error instanceof UnreachableError
    ? error.isTimeout
    : error instanceof ApiError && error.status >= 500;

/** @returns the exit code */
export async function printStatus(
  { cluster, terminal }: { readonly cluster: ClusterReader; readonly terminal: Terminal },
  wanted: Wanted,
  json: boolean,
  talos?: TalosAccess,
): Promise<number> {
  const read = () =>
    statusThrough(cluster, wanted, talos).catch(async (error: unknown) => {
      const isOfEtcd = mayBeOfEtcd(error) && (await cluster.lacksEtcd?.());
      throw isOfEtcd ? new UnavailableError(noQuorum.problem, noQuorum.fix) : error;
    });
  // Standard output has only the result, and scripts get no line of progress.
  const screen = terminal.streams.stderr;
  const { report } = await (screen.isTTY
    ? new Progress({ screen }).phase("reading the cluster", read)
    : read());
  const exitCode = exitCodeOfReport(report);
  if (json) terminal.report({ stack: wanted.stack, exitCode, ...report });
  else terminal.show(statusScreen(report));
  return exitCode;
}
