import { changes, stateWith } from "../../grounds/cilium/machine";
import { isInside } from "../../grounds/daemons/inside";
import { options, runDrills } from "../../grounds/daemons/run";
import { childrenOf, ownCgroups } from "../../grounds/realNode/cgroups";
import { drillCgroups, runWithCgroups } from "../../grounds/realNode/run";
import type { Drill } from "../../harness/drill";
import { type Layout, TalosCluster } from "./cluster";
import { missingForTalosCluster } from "./drills";
import { condaPrograms, workDirectory } from "./node";
import { exitIfOnlyPrerequisites } from "../../harness/missing";

/** What Talos and the kubelet create. */
const paths = (): readonly string[] => [
  workDirectory,
  ..."/system /etc/cri /etc/kubernetes /var/lib/etcd /var/lib/kubelet /var/log/pods".split(" "),
  ...["init", "system", "podruntime", "kubepods"]
    .flatMap((name) => childrenOf(ownCgroups(), name))
    .map(({ directory }) => directory),
];

/** Compares the machine after the end of the namespaces and the removal of the cgroups, also after Ctrl-C. */
function checkMachineAtExit(): void {
  const script = 'cat /proc/mounts; for one; do [ ! -e "$one" ] || echo "$one"; done';
  const before = stateWith(script, "bash", ...paths());
  process.once("exit", () => {
    const own = drillCgroups().map(({ directory }) => directory);
    const changed = changes(before, stateWith(script, "bash", ...paths(), ...own));
    const result = changed.length === 0 ? "unchanged" : ["CHANGED", ...changed].join("\n  ");
    console.log(`sysctls, mounts, links, cgroups and files of this machine: ${result}`);
    if (changed.length > 0) process.exitCode = 1;
  });
}

/** Runs the scenarios of a drill's program on Talos containers, with the exit codes of `runWithCgroups`. */
export function runOnTalos(
  file: string,
  layout: Layout,
  drills: readonly Drill<TalosCluster>[],
): void {
  exitIfOnlyPrerequisites(missingForTalosCluster);
  const missing = isInside() ? [] : missingForTalosCluster();
  if (!isInside() && missing.length === 0) checkMachineAtExit();
  runWithCgroups(
    file,
    () => missing,
    Object.values(condaPrograms),
    async (cgroups) => {
      const cluster = await TalosCluster.open(cgroups, layout);
      const code = await runDrills(cluster, drills);
      if (code !== 0) console.log(await cluster.diagnosis());
      if (options.logs !== undefined) cluster.keepLogs(options.logs);
      return code;
    },
  );
}
