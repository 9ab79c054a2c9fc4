import { changes, stateWith } from "../../grounds/cilium/machine";
import { isInside } from "../../grounds/daemons/inside";
import { options, runDrills } from "../../grounds/daemons/run";
import { childrenOf, ownCgroups } from "../../grounds/realNode/cgroups";
import { drillCgroups, runWithCgroups } from "../../grounds/realNode/run";
import { TalosCluster } from "./cluster";
import { drills, missingForTalosCluster, oneNodeDrills } from "./drills";
import { condaPrograms, workDirectory } from "./node";

/*
 * `node start.js drills/nodes/talosCluster/main.ts [--one-node] [--only <scenario>] [--release | --stopped] [--logs <directory>] [--record <directory>]`:
 * the drill of Kubernetes on real Talos. With `--release`, the nodes get the cluster endpoints of 0.4.0, and the drill fails.
 * With `--stopped`, the first deployment continues one that has failed with the inputs of 0.5.0.
 */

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

const missing = isInside() ? [] : missingForTalosCluster();
if (!isInside() && missing.length === 0) checkMachineAtExit();

runWithCgroups(
  __filename,
  () => missing,
  Object.values(condaPrograms),
  async (cgroups) => {
    const isOneNode = process.argv.includes("--one-node");
    const cluster = await TalosCluster.open(cgroups, isOneNode);
    const code = await runDrills(cluster, isOneNode ? oneNodeDrills : drills);
    if (code !== 0) console.log(await cluster.diagnosis());
    if (options.logs !== undefined) cluster.keepLogs(options.logs);
    return code;
  },
);
