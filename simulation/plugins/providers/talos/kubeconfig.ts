import { parse, stringify } from "yaml";
import { type Json, objectsAt, textAt } from "../../../../base/json";
import { Authority } from "../../../certificates";
import type { KubernetesAccess } from "../../../talos/machineApi";
import type { ResourceModel } from "../../model";
import { secret } from "../../values";
import { retry, type TalosApi, targetOf } from "./request";

const base64 = (pem: string): string => Buffer.from(pem).toString("base64");

/** A kubeconfig with an administrator certificate of the cluster's authority. */
export async function administratorKubeconfig({
  clusterName,
  endpoint,
  authority,
}: KubernetesAccess): Promise<string> {
  const admin = await new Authority(authority).sign({
    subject: "O=system:masters,CN=admin",
  });
  const [certificate, key] = [base64(admin.certificatePem), base64(admin.privateKeyPem)];
  const user = `admin@${clusterName}`;
  const cluster = { server: endpoint, "certificate-authority-data": authority.cert };
  const document = {
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: clusterName, cluster }],
    users: [
      { name: user, user: { "client-certificate-data": certificate, "client-key-data": key } },
    ],
    contexts: [{ name: user, context: { cluster: clusterName, namespace: "default", user } }],
    "current-context": user,
  };
  return stringify(document);
}

export function kubeconfig({
  retrySeconds,
  ...api
}: Pick<TalosApi, "kubeconfig" | "retrySeconds">): ResourceModel {
  return {
    isStateOnly: true,
    secretOutputs: ["kubeconfigRaw"],
    create: async ({ inputs, ...options }) => {
      const target = targetOf(inputs);
      const kubeconfigRaw = await retry(
        "failed to retrieve kubeconfig",
        { ...options, retrySeconds },
        () => api.kubeconfig(target),
      );
      const [cluster, user] = ["clusters", "users"].map(
        (key) => objectsAt(parse(kubeconfigRaw) as Json, key)[0],
      );
      return {
        id: textAt(cluster, "name"),
        outputs: {
          endpoint: target.endpoint,
          certificateRenewalDuration: "720h",
          kubeconfigRaw,
          kubernetesClientConfiguration: {
            host: textAt(cluster, "cluster", "server"),
            caCertificate: textAt(cluster, "cluster", "certificate-authority-data"),
            clientCertificate: textAt(user, "user", "client-certificate-data"),
            clientKey: secret(textAt(user, "user", "client-key-data")),
          },
        },
      };
    },
  };
}
