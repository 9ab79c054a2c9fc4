import { loadSettings } from "../../../config/stackSettings";
import { features } from "../../../features";
import type { Invocation } from "../../stack/command";
import { UsageError } from "../../base/command/exitCodes";
import { labStack } from "../../stack/selectStack";
import { kubeconfigFiles } from "../../stack/cluster/kubeconfigFiles";
import { Progress } from "../../base/terminal/progress";
import { defaultTimeoutSeconds } from "../../health/verify/checkNames";
import { exitCodeOfResults, reportText } from "../../health/verify/report";
import { verifyCluster } from "../../health/verify/verifyCluster";

interface Options {
  readonly only: readonly string[];
  readonly timeout: string | undefined;
  readonly json: boolean;
}

const maximumTimeoutSeconds = 600;

/** @throws UsageError */
export function timeoutOf(text = String(defaultTimeoutSeconds)): number {
  const [, count, unit] = /^\s*(\d+)\s*([sm]?)\s*$/i.exec(text) ?? [];
  const seconds = Number(count) * (unit?.toLowerCase() === "m" ? 60 : 1);
  if (seconds >= 1 && seconds <= maximumTimeoutSeconds) return seconds;
  throw new UsageError(
    `--timeout: expected 1 to ${maximumTimeoutSeconds} seconds, got '${text}'. Fix: --timeout 300`,
  );
}

export async function run({
  directory,
  stack,
  options: { only, timeout, json },
  interruption,
}: Invocation<Options>): Promise<number> {
  if (stack === labStack) {
    throw new UsageError(
      `--stack: the nodes of the lab run no containers, got '${stack}'. Fix: name a deployed stack`,
    );
  }
  const { TALOSCONFIG = "" } = process.env;
  const results = await verifyCluster({
    timeoutSeconds: timeoutOf(timeout),
    stack,
    settings: loadSettings(directory, stack, features),
    kubeconfig: kubeconfigFiles(),
    talosconfig: TALOSCONFIG === "" ? "talosconfig" : TALOSCONFIG,
    only,
    progress: new Progress({ screen: json ? process.stderr : process.stdout }),
    interruption,
  });
  const exitCode = exitCodeOfResults(results);
  const document = { stack, exitCode, findings: results };
  console.log(json ? JSON.stringify(document, undefined, 2) : `\n${reportText(results)}`);
  return exitCode;
}
