import { createHash } from "node:crypto";

/** The ConfigMap that says to which stack a cluster belongs. Everybody who can log in may read it. */
export const clusterMark = { namespace: "kube-public", name: "hybrid-stack" } as const;

export const clusterMarkPath = `/api/v1/namespaces/${clusterMark.namespace}/configmaps/${clusterMark.name}`;

/** Kubernetes publishes the authority of the cluster under this name in each namespace. */
export const authorityConfigMap = "kube-root-ca.crt";

/**
 * Tells stacks of the same name in two projects apart, without the passphrase: a digest of the random line that Pulumi
 * writes into a stack file when it creates the stack. Empty for a file without one.
 */
export function originOf(stackText: string): string {
  const line = /^(?:encryptionsalt|encryptedkey): *["']?([^\s"']+)/m.exec(stackText)?.[1];
  return line === undefined ? "" : createHash("sha256").update(line).digest("hex").slice(0, 16);
}
