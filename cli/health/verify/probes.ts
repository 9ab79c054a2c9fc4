import { isReady } from "../../../components/shared/kubernetes/readiness";
import type { Node, Service } from "../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../base/messageOf";
import type { NodeSettings } from "../../../config/sections/settings";
import { findNamed, nodeAddressOf } from "../../stack/cluster/objects";
import type { Finding } from "../checks/check";
import { failed, notChecked } from "./diagnosis";
import { inBatches } from "./inBatches";
import { idle, lacksImage, noImage, obstacleOf, onNode, podOf, startPod } from "./pods";
import type { NewObject, Sandbox } from "./sandbox";

/** The pods on one node. */
export interface Probe {
  readonly node: NodeSettings;
  readonly nodeAddress: string;
  /** Serves the name of its node at `/`, and `largeBytes` at `/large`. Also the name of its Service. */
  readonly pod: string;
  readonly podAddress: string;
  readonly serviceAddress: string;
  /** Of the pod's default route. */
  readonly mtuBytes: number;
  /** In the host network. */
  readonly hostPod: string;
}

export interface Probes {
  readonly running: readonly Probe[];
  /** One for each other node of the stack. */
  readonly failures: readonly Finding[];
}

/** The check `policy` closes `second`. */
export const ports = { main: 8080, second: 8081 } as const;
export const largeKiB = 256;

const serverScript = `set -e; cd /www; echo "$NODE" >index.html
dd if=/dev/urandom of=large bs=1024 count=${largeKiB} 2>/dev/null
httpd -p ${ports.second}; httpd -p ${ports.main}; ${idle} & wait`;

const serverPod = (name: string, node: string): NewObject =>
  podOf(
    name,
    serverScript,
    { ...onNode(node), volumes: [{ name: "www", emptyDir: {} }] },
    {
      env: [{ name: "NODE", value: node }],
      volumeMounts: [{ name: "www", mountPath: "/www" }],
      // The ping of BusyBox needs a raw socket, and only root keeps a capability.
      securityContext: { runAsUser: 0, capabilities: { add: ["NET_RAW"] } },
      // A network policy or a lost route must not change the readiness.
      startupProbe: {
        exec: { command: ["wget", "-qO", "/dev/null", `http://127.0.0.1:${ports.main}`] },
        periodSeconds: 1,
        timeoutSeconds: 5,
        failureThreshold: 600,
      },
    },
  );

/** Cilium sets the MTU on the route. The interface has that of the tunnel. */
export const mtuOf = (routes: string, interfaceMtu: string): number =>
  Number(/\bmtu (\d+)/.exec(routes)?.[1] ?? interfaceMtu);

export const download = (url: string): readonly string[] => ["wget", "-qO", "/dev/null", url];

async function startProbe(
  sandbox: Sandbox,
  node: NodeSettings,
  object: Node | undefined,
  index: number,
): Promise<Probe | Finding> {
  if (object === undefined) {
    return failed(node.name, "is not a node of the cluster", {
      cause: "it is not deployed yet, or it has not joined",
      fix: "hybrid up",
    });
  }
  const nodeAddress = nodeAddressOf(object);
  if (!isReady(object)) {
    return failed(node.name, "is not ready", {
      cause: "it is off, or does not reach a control plane",
      fix: "docs/runbooks/nodes.md#a-node-or-a-site-is-lost",
    });
  }
  const [pod, hostPod] = [`node-${index}`, `host-${index}`];
  const service: Service = await sandbox.add("services", {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: pod },
    spec: { selector: { pod }, ports: [{ port: 80, targetPort: ports.main }] },
  });
  const pods = await Promise.all(
    [
      serverPod(pod, node.name),
      podOf(hostPod, idle, { ...onNode(node.name), hostNetwork: true }),
    ].map((manifest) => startPod(sandbox, manifest, isReady)),
  );
  for (const unready of pods.filter((candidate) => !isReady(candidate))) {
    const noNetwork = {
      cause: "Cilium does not run on the node, or the node is overloaded",
      fix: `kubectl get pods --all-namespaces --field-selector spec.nodeName=${node.name}`,
    };
    return failed(
      node.name,
      `starts no pod: ${await obstacleOf(sandbox, unready)}`,
      lacksImage(unready) ? noImage : noNetwork,
    );
  }
  try {
    const [routes, link] = await sandbox.exec(pod, [
      ["ip", "route"],
      ["cat", "/sys/class/net/eth0/mtu"],
    ]);
    return {
      node,
      nodeAddress,
      pod,
      podAddress: pods[0]?.status?.podIP ?? "",
      serviceAddress: service.spec?.clusterIP ?? "",
      mtuBytes: mtuOf(routes?.output ?? "", link?.output ?? ""),
      hostPod,
    };
  } catch (error) {
    return failed(node.name, messageOf(error), {
      cause: "the API server does not reach the node's kubelet through KubeSpan",
      fix: `talosctl --nodes ${nodeAddress} get kubespanpeerstatuses`,
    });
  }
}

/** Starts a web server with its Service, and a pod in the host network, on each node. */
export async function startProbes(
  sandbox: Sandbox,
  nodes: readonly NodeSettings[],
): Promise<Probes> {
  const objects: readonly Node[] = await sandbox.list("/api/v1/nodes");
  const all = await Promise.all(
    nodes.map((node, index) => startProbe(sandbox, node, findNamed(objects, node.name), index)),
  );
  return {
    running: all.filter((result) => "pod" in result),
    failures: all.filter((result) => "outcome" in result),
  };
}

/** Runs a check on each node with pods, and reports the others as not checked. */
export const onEachNode = async (
  probes: Probes,
  check: (probe: Probe) => Promise<readonly Finding[]>,
): Promise<readonly Finding[]> => [
  ...(await inBatches(probes.running, check)),
  ...withoutPods(probes),
];

export const namesOf = (probes: readonly Probe[]): string =>
  probes.map(({ node }) => node.name).join(", ");

/** For each node without pods, that a check did not run there. */
export const withoutPods = ({ failures }: Probes): readonly Finding[] =>
  failures.map(({ subject }) =>
    notChecked(subject, "no pod runs on this node", "'hybrid verify --only pods' names the cause"),
  );
