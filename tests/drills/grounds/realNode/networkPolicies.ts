import { until } from "../daemons/command";
import { programOf } from "../daemons/prerequisites";
import { isReady } from "../../../../lab/kubernetes/apiObject";
import type { Image } from "./images";
import type { RealNodeStage } from "./stage";

/** Its tool in the Makefile is `$(POLICY_TOOLS)`. */
export const policyProgram = "kube-network-policies";

export const policyImage: Image = {
  name: `lab.hybrid.cluster/${policyProgram}:1`,
  files: { [`/usr/bin/${policyProgram}`]: programOf(policyProgram) },
};

/**
 * Hands each new connection to the controller. Its own rules need `CONFIG_NFT_QUEUE`: on a kernel without it, the
 * controller keeps running and allows everything.
 */
export const queueRule = "FORWARD -m conntrack --ctstate NEW -j NFQUEUE --queue-num 100".split(" ");

const metadata = { name: policyProgram, namespace: "kube-system" };
const labels = { app: policyProgram };
const rbac = "rbac.authorization.k8s.io";
const readySeconds = 300;

const objects = [
  { apiVersion: "v1", kind: "ServiceAccount", metadata },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: metadata.name },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "view" },
    subjects: [{ kind: "ServiceAccount", ...metadata }],
  },
  {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata,
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          serviceAccountName: metadata.name,
          hostNetwork: true,
          containers: [
            {
              name: "controller",
              image: policyImage.name,
              command: [policyProgram, "--disable-nri"],
              securityContext: { capabilities: { add: ["NET_ADMIN"] } },
              startupProbe: {
                tcpSocket: { port: 9080 },
                periodSeconds: 1,
                failureThreshold: readySeconds,
              },
            },
          ],
        },
      },
    },
  },
];

/**
 * Lets the nodes enforce each `NetworkPolicy`, until they restart. The drill's images must have `policyImage`. The
 * drill's own connections to pods are then subject to the policies too.
 */
export async function enforceNetworkPolicies(stage: RealNodeStage): Promise<void> {
  await stage.apply(objects);
  const runs = async (): Promise<boolean> =>
    (await stage.pods(metadata.namespace, `app=${policyProgram}`)).filter(isReady).length ===
    stage.nodes.length;
  if ((await until(runs, readySeconds)) === undefined) {
    throw new Error(`${policyProgram}: does not run after ${readySeconds} s`);
  }
  for (const node of stage.nodes) await node.run("iptables", "-A", ...queueRule);
}
