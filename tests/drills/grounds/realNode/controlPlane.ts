import { writeFileSync } from "node:fs";
import path from "node:path";
import { Authority } from "../../../../simulation/certificates";
import type { ControlPlaneSecrets } from "../../../../simulation/talos/secrets";
import { ControlPlane } from "../../../../lab/controlPlane/controlPlane";
import { kubeconfig } from "../../../../lab/controlPlane/pki";
import { timings } from "../../../../lab/controlPlane/timing";
import { drillAddress, podCidr, serviceCidr } from "./network";
import { nodesDirectory } from "./node";

/** Starts a control plane that nodes and pods can reach, and that calls kubelets and webhooks. */
export async function startControlPlane(secrets: ControlPlaneSecrets): Promise<ControlPlane> {
  const subject = "O=system:masters,CN=apiserver-kubelet-client";
  const { certificatePem, privateKeyPem } = await new Authority(secrets.k8s).sign({ subject });
  const clientFile = path.join(nodesDirectory, "kubelet-client.pem");
  writeFileSync(clientFile, `${certificatePem}\n${privateKeyPem}\n`, { mode: 0o600 });
  const controlPlane = await ControlPlane.start(
    { machineSecrets: secrets, serviceCidr, podCidr, etcdHasQuorum: true, bootstrapId: "drill" },
    {
      directory: path.join(nodesDirectory, "control-plane"),
      // A real kubelet renews its lease every ten seconds, too late for the fast timing.
      timing: timings.production,
      onExit: (event) => {
        console.error(event);
      },
      apiServerFlags: {
        "bind-address": "0.0.0.0",
        "advertise-address": drillAddress,
        "endpoint-reconciler-type": "lease",
        "kubelet-client-certificate": clientFile,
        "kubelet-client-key": clientFile,
        // Webhooks then do not depend on the first node.
        "enable-aggregator-routing": true,
      },
    },
  );
  await controlPlane.addServerNames([drillAddress]);
  await controlPlane.becomeReady();
  return controlPlane;
}

/** The files with which the programs of a node and the API server authenticate each other. */
export async function nodeCredentials(
  name: string,
  { k8s }: ControlPlaneSecrets,
  { ports }: ControlPlane,
): Promise<Record<string, string>> {
  const authority = new Authority(k8s);
  const server = `https://${drillAddress}:${ports.api}`;
  const client = async (subject: string): Promise<string> =>
    JSON.stringify(kubeconfig(k8s.cert, server, await authority.sign({ subject })));
  return {
    "/etc/kubernetes/ca.crt": authority.certificatePem,
    "/etc/kubernetes/kubelet.kubeconfig": await client(`O=system:nodes,CN=system:node:${name}`),
    "/etc/kubernetes/kube-proxy.kubeconfig": await client("CN=system:kube-proxy"),
  };
}
