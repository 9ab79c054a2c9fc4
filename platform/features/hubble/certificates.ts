import { charts } from "../../../catalog";
import type { PlannedObject } from "../../../base/kubernetes/object";

/*
 * cert-manager issues the certificates between relay and agents. Cilium's chart cannot ask for them: it is
 * installed before cert-manager. An agent starts its Hubble server when the Secret appears, and loads renewed files.
 */

/** The agents read their Secret here. */
export const { namespace } = charts.cilium;

export const serverSecret = "hubble-server-tls";
export const clientSecret = "hubble-relay-tls";
/** Cilium's default, which the program keeps. */
export const ciliumCluster = "default";

export const authority = "hubble-authority";
const selfSigned = "hubble-self-signed";

const object = (kind: string, name: string, spec: object): PlannedObject => ({
  apiVersion: "cert-manager.io/v1",
  kind,
  metadata: { name, namespace, annotations: { "pulumi.com/waitFor": "condition=Ready" } },
  spec,
});

const leaf = (name: string, dnsName: string, usage: string): PlannedObject =>
  object("Certificate", name, {
    secretName: name,
    commonName: dnsName,
    dnsNames: [dnsName],
    usages: ["digital signature", usage],
    privateKey: { algorithm: "ECDSA", size: 256, rotationPolicy: "Always" },
    issuerRef: { kind: "Issuer", name: authority },
  });

export const certificates: readonly PlannedObject[] = [
  object("Issuer", selfSigned, { selfSigned: {} }),
  object("Certificate", authority, {
    isCA: true,
    commonName: "hubble",
    secretName: authority,
    duration: "87600h",
    // With the same key, the renewed authority verifies the certificates of the former one.
    privateKey: { algorithm: "ECDSA", size: 256, rotationPolicy: "Never" },
    issuerRef: { kind: "Issuer", name: selfSigned },
  }),
  object("Issuer", authority, { ca: { secretName: authority } }),
  leaf(serverSecret, `*.${ciliumCluster}.hubble-grpc.cilium.io`, "server auth"),
  leaf(clientSecret, "*.hubble-relay.cilium.io", "client auth"),
];
