import { accessOfText } from "../../../../components/shared/kubernetes/clusterAccess";
import { type Json, type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { messageOf } from "../../../../base/messageOf";
import { toStrings } from "../../../../base/values";
import { idOf, namespaceOf } from "../../../support/workloads";
import { seconds } from "../daemons/command";
import { programOf } from "../daemons/prerequisites";
import { tokenOf } from "../../harness/controller";
import { type ApiObject, referenceTo, uidOf } from "../../../../lab/kubernetes/apiObject";
import type { WatchedClient } from "../../../../lab/kubernetes/watchedClient";
import { dnsAddress } from "../realNode/network";
import { hostsFile, type Node } from "./nodes";
import { programFor } from "./programs";
import type { Sandbox } from "./sandbox";

export interface RunningPod {
  readonly object: ApiObject;
  readonly node: Node;
  readonly address: string;
  readonly sandbox: Sandbox;
}

export const isOnHostNetwork = (spec: JsonObject): boolean => spec["hostNetwork"] === true;

const apiService = { KUBERNETES_SERVICE_HOST: "10.96.0.1", KUBERNETES_SERVICE_PORT: "443" };

/** The files in which a pod differs from its node. */
function resolverFiles(pod: ApiObject): Readonly<Record<string, string>> {
  const spec = objectAt(pod, "spec");
  if (isOnHostNetwork(spec)) return {};
  const hosts = hostsFile(objectsAt(spec, "hostAliases"), "ip");
  if (spec["dnsPolicy"] === "Default") return hosts;
  const ndots = objectsAt(spec, "dnsConfig", "options").find(({ name }) => name === "ndots");
  const search = `${namespaceOf(pod)}.svc.cluster.local svc.cluster.local cluster.local`;
  const [nameServer = dnsAddress] = toStrings(objectAt(spec, "dnsConfig")["nameservers"]);
  const lines = [
    `nameserver ${nameServer}`,
    `search ${search}`,
    `options ndots:${textAt(ndots, "value") || 5}`,
  ];
  return { ...hosts, "/etc/resolv.conf": `${lines.join("\n")}\n` };
}

function callCni(
  command: "ADD" | "DEL",
  pod: ApiObject,
  node: Node,
  network = "",
): Promise<string> {
  const variables = {
    COMMAND: command,
    CONTAINERID: uidOf(pod),
    NETNS: network,
    IFNAME: "eth0",
    PATH: "/run",
    ARGS: `K8S_POD_NAMESPACE=${namespaceOf(pod)};K8S_POD_NAME=${pod.metadata.name};K8S_POD_UID=${uidOf(pod)}`,
  };
  const env = Object.entries(variables).map(([name, value]) => `CNI_${name}=${value}`);
  const configuration = JSON.stringify({ cniVersion: "1.0.0", name: "cilium", type: "cilium-cni" });
  return node.sandbox.run(["env", ...env, programOf("cilium-cni")], configuration);
}

/** Runs the pods of all nodes as processes, each with a network of Cilium's CNI plugin. */
export class Kubelet {
  /** By UID. */
  public readonly pods = new Map<string, RunningPod>();
  /** A drill can add real programs. */
  public programFor: typeof programFor = programFor;

  public constructor(
    private readonly client: WatchedClient,
    private readonly kubeconfig: string,
    /** The command of a pod without a real program. */
    private readonly standInOf: (pod: ApiObject) => readonly string[],
  ) {}

  /** Starts and ends the pods of a node, one at a time, until the drill ends. */
  public async serve(node: Node): Promise<never> {
    for (;;) {
      for (const pod of await this.client.list("v1", "Pod")) {
        if (textAt(pod, "spec", "nodeName") !== node.nodeName) continue;
        try {
          if ("deletionTimestamp" in pod.metadata) await this.#end(pod, node);
          else if (!this.pods.has(uidOf(pod))) await this.#start(pod, node);
        } catch (error) {
          console.log(`  ${idOf(pod)}: is tried again, after: ${messageOf(error).slice(-120)}`);
        }
      }
      await seconds(0.5);
    }
  }

  async #accountFiles(pod: ApiObject): Promise<Readonly<Record<string, string>>> {
    const [namespace, serviceAccount] = [
      namespaceOf(pod),
      textAt(pod, "spec", "serviceAccountName"),
    ];
    if (serviceAccount === "") return {};
    const directory = "/run/secrets/kubernetes.io/serviceaccount";
    return {
      [`${directory}/token`]: await tokenOf(this.kubeconfig, { namespace, serviceAccount }),
      [`${directory}/ca.crt`]: String(accessOfText(this.kubeconfig).credentials.ca),
    };
  }

  async #start(pod: ApiObject, node: Node): Promise<void> {
    const program = await this.programFor(pod, this.client);
    const files = {
      ...resolverFiles(pod),
      ...(program && (await this.#accountFiles(pod))),
      ...program?.files,
    };
    const isOnHost = isOnHostNetwork(objectAt(pod, "spec"));
    const sandbox = await node.sandbox.child(idOf(pod).replace("/", "."), files, isOnHost);
    let { address } = node;
    if (!isOnHost) {
      const result = await callCni("ADD", pod, node, sandbox.network).catch((error: unknown) => {
        sandbox.close();
        throw error;
      });
      address = textAt(objectsAt(JSON.parse(result) as Json, "ips")[0], "address").replace(
        "/32",
        "",
      );
    }
    sandbox.start(program?.command ?? this.standInOf(pod), { ...apiService, ...program?.env });
    this.pods.set(uidOf(pod), { object: pod, node, address, sandbox });
    const now = new Date().toISOString();
    const conditions = [{ type: "Ready", status: "True", lastTransitionTime: now }];
    const status = {
      phase: "Running",
      startTime: now,
      hostIP: node.address,
      podIP: address,
      conditions,
    };
    await this.client.patch(referenceTo(pod), { status }, "status");
  }

  async #end(pod: ApiObject, node: Node): Promise<void> {
    this.pods.get(uidOf(pod))?.sandbox.close();
    this.pods.delete(uidOf(pod));
    if (!isOnHostNetwork(objectAt(pod, "spec"))) await callCni("DEL", pod, node);
    await this.client.delete(referenceTo(pod), { isForced: true });
  }
}
