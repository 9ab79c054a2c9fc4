import { UsageError } from "../../base/command/exitCodes";
import { exitCodeOfResults } from "../../health/checks/runChecks";
import { defaultTimeoutSeconds } from "../../health/verify/checkNames";
import { reportText } from "../../health/verify/report";
import { verifyCluster } from "../../health/verify/verifyCluster";
import { filesFor } from "../../stack/cluster/credentialFiles";
import type { Invocation } from "../../stack/command";
import { labStack } from "../../stack/selectStack";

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
    `--timeout: expected 1 to ${maximumTimeoutSeconds} seconds, got '${text}'`,
    "--timeout 300",
  );
}

export async function run(context: Invocation<Options>): Promise<number> {
  const { stack, terminal, options } = context;
  if (stack === labStack) {
    throw new UsageError(
      `--stack: the nodes of the lab run no containers, got '${stack}'`,
      "name a deployed stack",
    );
  }
  const results = await verifyCluster(context, {
    only: options.only,
    timeoutSeconds: timeoutOf(options.timeout),
    talosconfig: filesFor(context, "talosconfig"),
  });
  const exitCode = exitCodeOfResults(results);
  if (options.json) terminal.report({ stack, exitCode, findings: results });
  else terminal.print(`\n${reportText(results)}`);
  return exitCode;
}
