import { mkdirSync } from "node:fs";
import path from "node:path";
import { type JsonObject, objectAt, templateText, textAt } from "../../../../base/json";
import { toStrings } from "../../../../base/values";
import type { Host } from "../daemons/segment";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { nodes } from "../daemons/mesh/network";
import { dataDirectory, type Example } from "./example";
import { Sandbox, workDirectory } from "./sandbox";

/** Talos' resolver for the pods of a node. */
const hostDnsAddress = "169.254.116.108";
/** The one API server of the drill. Each control plane forwards its port to it. */
export const apiSocket = `${workDirectory}/api.sock`;

export interface PlannedNode extends Host {
  /** In Kubernetes. `name` is that of its network namespace. */
  readonly nodeName: string;
  readonly hasApiServer: boolean;
  readonly labels: Readonly<Record<string, string>>;
}

export interface Node extends PlannedNode {
  readonly sandbox: Sandbox;
}

const labelsIn = (documents: readonly JsonObject[] = []): Readonly<Record<string, string>> =>
  Object.fromEntries(
    documents
      .flatMap((one) => Object.entries(objectAt(one, "machine", "nodeLabels")))
      .map(([key, value]) => [key, templateText(value)]),
  );

/** At most three nodes of the stack file. Beside two VPS, one worker stands for home. */
export function plannedNodes({ settings, machineConfigs }: Example): readonly PlannedNode[] {
  const hasVps = settings.nodes.some(({ site }) => site === "vps");
  const vpsAt = (index: number) => (index === 0 ? nodes.vps0 : nodes.vps1);
  return settings.nodes
    .filter(({ site, role }) => !hasVps || site === "vps" || role === "worker")
    .slice(0, 3)
    .map((node, index) => ({
      ...(node.site === "home"
        ? { name: `home-${index}`, site: node.site, address: node.address }
        : vpsAt(index)),
      nodeName: node.name,
      hasApiServer: node.role === "controlplane",
      labels: {
        ...labelsIn(machineConfigs.get(node.name)),
        "kubernetes.io/hostname": node.name,
        "kubernetes.io/os": "linux",
      },
    }));
}

/** The agent writes settings of the whole kernel, one of them for good. It can write only those of its network. */
const confinement = [
  "mount --bind /proc/sys /proc/sys",
  "mount --bind /proc/sys/net /proc/sys/net",
  "mount -o remount,bind,ro /proc/sys",
  "mount -t sysfs -o ro sysfs /sys",
  "mount -t bpf bpf /sys/fs/bpf",
  "mount -t cgroup2 cgroup2 /sys/fs/cgroup",
];

export const dnsmasq = (...flags: readonly string[]): readonly string[] => [
  ..."dnsmasq --no-daemon --conf-file=/dev/null --no-hosts --no-resolv --bind-interfaces --dns-forward-max=1000".split(
    " ",
  ),
  ...flags,
];

export const forward = (port: number, target: string): readonly string[] => [
  "socat",
  `TCP4-LISTEN:${port},fork,reuseaddr,backlog=256`,
  target,
];

export function hostsFile(
  entries: readonly JsonObject[],
  addressKey: string,
): Readonly<Record<string, string>> {
  const lines = entries.map(
    (one) => `${textAt(one, addressKey)} ${toStrings(one["hostnames"]).join(" ")}\n`,
  );
  return { "/etc/hosts": `127.0.0.1 localhost\n${lines.join("")}` };
}

/** Starts what Talos has on a node without pods. @param cgroups the parent of its cgroup */
export async function bootNode(
  node: PlannedNode,
  example: Example,
  resolver: string,
  cgroups: string,
): Promise<Node> {
  const cgroup = path.join(cgroups, node.name);
  mkdirSync(cgroup);
  const staticHosts = (example.machineConfigs.get(node.nodeName) ?? []).filter(
    ({ kind }) => kind === "StaticHostConfig",
  );
  const sandbox = await Sandbox.open({
    name: node.name,
    cgroup,
    isolation: [
      "nsenter",
      `--net=/run/netns/${node.name}`,
      "unshare",
      "--mount",
      "--uts",
      "--cgroup",
    ],
    setup: [
      ...confinement,
      "mkdir -p /run/cilium && mount -t tmpfs tmpfs /run/cilium",
      `mount -t tmpfs tmpfs /var/lib && mkdir /var/lib/cilium && cp -R '${dataDirectory}/bpf' /var/lib/cilium`,
      `hostname ${node.nodeName}`,
      `ip address add ${hostDnsAddress}/32 dev lo scope host`,
      "echo 1 >/proc/sys/net/ipv4/ip_forward",
    ],
    files: {
      "/etc/resolv.conf": `nameserver ${hostDnsAddress}\n`,
      ...hostsFile(staticHosts, "name"),
    },
  });
  sandbox.start(dnsmasq(`--listen-address=${hostDnsAddress}`, `--server=${resolver}`));
  // KubePrism, and the API server.
  for (const port of node.hasApiServer ? [7445, 6443] : [7445])
    sandbox.start(forward(port, `UNIX-CONNECT:${apiSocket}`));
  return { ...node, sandbox };
}

export const nodeObject = ({ nodeName, labels }: Node): ApiObject => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name: nodeName, labels },
});
