import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import type { Image } from "./images";
import { dnsAddress, drillAddress } from "./network";

export const coreDnsImage: Image = { name: "lab.hybrid.cluster/coredns:1", conda: ["coredns"] };

const namespace = "kube-system";
const metadata = { name: "coredns", namespace };
const labels = { "k8s-app": "kube-dns" };
const rbac = "rbac.authorization.k8s.io";

/** Without an upstream: other names do not exist. */
const corefile = (hostnames: readonly string[]): string => `cluster.local {
  errors
  ready
  kubernetes {
    pods insecure
  }
}
${["drill.test", ...hostnames].join(" ")} {
  hosts /dev/null {
    ${drillAddress} ${["drill.test", ...hostnames].join(" ")}
  }
}
. {
  template ANY ANY {
    rcode NXDOMAIN
  }
}
`;

/** CoreDNS on each node. @param hostnames names of the drill's own servers */
export const clusterDns = (hostnames: readonly string[]): readonly ApiObject[] => [
  { apiVersion: "v1", kind: "ServiceAccount", metadata },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRole",
    metadata: { name: metadata.name },
    rules: [
      {
        apiGroups: ["", "discovery.k8s.io"],
        resources: ["endpoints", "endpointslices", "services", "pods", "namespaces"],
        verbs: ["list", "watch"],
      },
    ],
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: metadata.name },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name: metadata.name },
    subjects: [{ kind: "ServiceAccount", ...metadata }],
  },
  { apiVersion: "v1", kind: "ConfigMap", metadata, data: { Corefile: corefile(hostnames) } },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "kube-dns", namespace, labels },
    spec: {
      selector: labels,
      clusterIP: dnsAddress,
      // A killed node must not affect the queries of the others.
      internalTrafficPolicy: "Local",
      ports: ["UDP", "TCP"].map((protocol) => ({
        name: protocol.toLowerCase(),
        port: 53,
        protocol,
      })),
    },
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
          dnsPolicy: "Default",
          containers: [
            {
              name: "coredns",
              image: coreDnsImage.name,
              command: ["coredns", "-conf", "/etc/coredns/Corefile"],
              startupProbe: {
                httpGet: { path: "/ready", port: 8181 },
                periodSeconds: 1,
                failureThreshold: 300,
              },
              volumeMounts: [{ name: "configuration", mountPath: "/etc/coredns" }],
            },
          ],
          volumes: [{ name: "configuration", configMap: { name: metadata.name } }],
        },
      },
    },
  },
];
