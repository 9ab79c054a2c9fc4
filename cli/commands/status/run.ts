import type { Invocation } from "../../stack/command";
import { printStatus } from "../../health/status/printStatus";
import { kubeconfigFiles } from "../../stack/cluster/kubeconfigFiles";
import { wantedOf } from "../../stack/wantedSettings";

export function run({
  directory,
  stack,
  options,
}: Invocation<{ readonly json: boolean }>): Promise<number> {
  return printStatus(wantedOf(directory, stack), kubeconfigFiles(), options.json);
}
