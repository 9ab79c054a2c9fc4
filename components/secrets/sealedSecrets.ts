import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { charts } from "../../catalog";
import type { ClusterPlacement } from "../../config/model/nodes/placement";
import { installChart } from "../platform/charts";
import { sealedSecretsValues } from "./chartValues";

/** Key pair for SealedSecrets. It is kept outside the cluster, so a new cluster can decrypt them. */
export interface SealingKeypair {
  readonly sealingCertificate: pulumi.Output<string>;
  readonly sealingPrivateKey: pulumi.Output<string>;
}

/** Installs the sealed-secrets controller with the given key pair. */
export function createSealedSecrets(
  name: string,
  { sealingCertificate, sealingPrivateKey }: SealingKeypair,
  {
    parent,
    dependsOn,
  }: { readonly parent: pulumi.Resource; readonly dependsOn: readonly pulumi.Resource[] },
  placement?: ClusterPlacement,
): void {
  const chart = charts.sealedSecrets;
  const keypair = new k8s.core.v1.Secret(
    `${name}-sealing-key`,
    {
      metadata: {
        name: "sealed-secrets-key-fixed",
        namespace: chart.namespace,
        labels: { "sealedsecrets.bitnami.com/sealed-secrets-key": "active" },
      },
      type: "kubernetes.io/tls",
      stringData: { "tls.crt": sealingCertificate, "tls.key": sealingPrivateKey },
    },
    { parent, dependsOn: [...dependsOn] },
  );
  // The controller generates its own key pair if it finds none at its start.
  installChart(`${name}-sealed-secrets`, chart, sealedSecretsValues(placement), {
    parent,
    dependsOn: [...dependsOn, keypair],
  });
}
