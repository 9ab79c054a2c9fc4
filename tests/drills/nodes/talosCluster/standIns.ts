import { writeFileSync } from "node:fs";
import { administratorCredentials } from "../../../../components/shared/certificates/credentials";
import { kubeconfig } from "../../../../components/shared/certificates/kubeconfig";
import { vaultNamespace } from "../../../../components/vault/names";
import { textAt } from "../../../../base/json";
import { proxmoxMachines } from "../../../../simulation/proxmox/machines";
import { seconds } from "../../grounds/daemons/command";
import { isReady } from "../../../../lab/kubernetes/apiObject";
import { type Controller, runControllers } from "../../../../lab/kubernetes/controllers";
import { operators } from "../../../../lab/kubernetes/operators";
import { volumes } from "../../../../lab/kubernetes/volumes";
import { WatchedClient } from "../../../../lab/kubernetes/watchedClient";
import { cni } from "../../grounds/realNode/configuration";
import type { Context } from "./checks";
import { drillKubeconfig } from "./cluster";
import type { TalosContainer } from "./node";

/* What Proxmox and the pods of the modelled charts would do during a deployment. Its failure ends the drill, and these waits. */

/** Starts a node once a simulated VM with its address runs. */
export async function bootWithVm(context: Context, node: TalosContainer): Promise<void> {
  const proxmox = proxmoxMachines(context.stage.lab.world);
  const isOn = (): boolean =>
    proxmox
      .machines()
      .some(({ addresses, isPoweredOn }) => isPoweredOn && addresses.includes(node.address));
  while (!isOn()) await seconds(1);
  await node.start();
  context.check(`${node.name} boots as an unused user`, node.user, node.rootId);
}

/** A node is not ready until Cilium's agent has written the configuration of the CNI. */
const podNetwork = (context: Context, mtuBytes: number): Controller => ({
  name: "cilium (simulated)",
  reconcile: async (client) => {
    const agents = (await client.list("v1", "Pod", { labelSelector: "k8s-app=cilium" })).filter(
      isReady,
    );
    const file = "/etc/cni/net.d/pods.conflist";
    for (const [index, node] of context.stage.nodes.entries()) {
      const hasAgent = agents.some((pod) => textAt(pod, "spec", "nodeName") === node.name);
      if (!hasAgent || !node.isRunning || node.has(file)) continue;
      await node.write(file, JSON.stringify(cni(index, mtuBytes)));
      context.measure("pod network", node.name);
    }
  },
});

/** The pod of Vault's Job mounts this Secret. */
const vaultCertificate: Controller = {
  name: "cert-manager (simulated)",
  reconcile: async (client) => {
    const namespace = vaultNamespace;
    const secrets = await client.list("v1", "Secret", { namespace });
    for (const one of await client.list("cert-manager.io/v1", "Certificate", { namespace })) {
      const metadata = { namespace, name: textAt(one, "spec", "secretName") };
      if (secrets.some((secret) => secret.metadata.name === metadata.name)) continue;
      const secret = { apiVersion: "v1", kind: "Secret", metadata, data: { "ca.crt": "" } };
      await client.apply(secret, { manager: "drill" });
    }
  },
};

/** Starts the simulated operators once the first node has its machine config. They run until the drill ends. */
export async function runOperators(context: Context, podMtuBytes = 1_500): Promise<void> {
  const { stage: cluster } = context;
  while (cluster.authorities.k8s.key === "") await seconds(1);
  const credentials = await administratorCredentials("kubernetes", cluster.authorities, new Date());
  const text = kubeconfig("drill", cluster.controlPlanes.slice(0, 1), credentials);
  writeFileSync(drillKubeconfig, text);
  const controllers = [podNetwork(context, podMtuBytes), vaultCertificate, ...operators, volumes()];
  const say = (event: string): void => {
    writeFileSync(`${cluster.lab.directory}/log/operators.log`, `${event}\n`, { flag: "a" });
  };
  void runControllers(WatchedClient.fromKubeconfig(text), controllers, {
    signal: cluster.signal,
    say,
  });
}
