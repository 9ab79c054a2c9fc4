import { vmName, workerName } from "./cluster";
import { drills, oneNodeDrills } from "./drills";
import { runOnTalos } from "./run";

/*
 * `node start.js tests/drills/nodes/talosCluster/main.ts [--one-node] [--only <scenario>] [--release | --stopped] [--logs <directory>] [--record <directory>]`:
 * the drill of Kubernetes on real Talos. With `--release`, the nodes get the cluster endpoints of 0.4.0, and the drill fails.
 * With `--stopped`, the first deployment continues one that has failed with the inputs of 0.5.0.
 */

const isOneNode = process.argv.includes("--one-node");
const names = isOneNode ? [vmName(0)] : [...[0, 1, 2].map(vmName), workerName];
runOnTalos(__filename, { names, workers: [workerName] }, isOneNode ? oneNodeDrills : drills);
