import { writeFileSync } from "node:fs";
import { run } from "../daemons/command";

/* The drill and its nodes share a bridge in the drill's network namespace. No route leads out of it. */

/** The address at which nodes and pods reach the API server, and the servers of the drill. */
export const drillAddress = "10.250.0.1";
export const podCidr = "10.244.0.0/16";
export const serviceCidr = "10.96.0.0/12";
export const dnsAddress = "10.96.0.10";

export const bridge = "nodes";

export const nodeAddress = (index: number): string => `10.250.0.${10 + index}`;
export const podSubnet = (index: number): string => `10.244.${index}.0/24`;

/** Runs commands of `ip` in the network namespace of a process. */
const ip = (pid: number, commands: readonly string[]): Promise<string> =>
  run("nsenter", [`--target=${pid}`, "--net", "ip", "-batch", "-"], commands.join("\n"));

const podRoute = (index: number): string =>
  `route add ${podSubnet(index)} via ${nodeAddress(index)}`;

/** Creates the bridge. The drill reaches every pod, and Services through the first node. */
export async function createBridge(nodeCount: number): Promise<void> {
  await ip(process.pid, [
    `link add ${bridge} type bridge`,
    `address add ${drillAddress}/24 dev ${bridge}`,
    `link set ${bridge} up`,
    ...Array.from({ length: nodeCount }, (_, index) => podRoute(index)),
    `route add ${serviceCidr} via ${nodeAddress(0)}`,
  ]);
  // A new namespace inherits this setting. Pods send to the drill whatever has no other route.
  writeFileSync("/proc/sys/net/ipv4/ip_forward", "0");
}

/** Connects the network namespace of a node to the bridge. */
export async function connectNode(index: number, nodeCount: number, pid: number): Promise<void> {
  const link = `node-${pid}`;
  // The same hardware address after a restart keeps the neighbors' caches valid.
  const hardware = `02:00:00:00:00:${(10 + index).toString(16).padStart(2, "0")}`;
  await ip(process.pid, [
    `link add ${link} type veth peer name eth0 address ${hardware} netns ${pid}`,
    `link set ${link} master ${bridge} up`,
  ]);
  const others = Array.from({ length: nodeCount }, (_, one) => one).filter((one) => one !== index);
  await ip(pid, [
    "link set lo up",
    `address add ${nodeAddress(index)}/24 dev eth0`,
    "link set eth0 up",
    `route add default via ${drillAddress}`,
    ...others.map(podRoute),
  ]);
}
