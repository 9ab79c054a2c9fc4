import type * as pulumi from "@pulumi/pulumi";
import { operatorObject } from "../shared/kubernetes/operatorObject";
import { activeHost, type Flavor, vaultHosts } from "./flavors";
import { vaultNamespace } from "./names";

const caName = "vault-authority";

const hours = (days: number): string => `${String(days * 24)}h`;

/** Secret with the certificate, key and CA certificate of the Vault servers. */
export const tlsSecret = (flavor: Flavor): string => `${flavor.chart.release}-tls`;

interface CertificateObject {
  readonly kind: "Issuer" | "Certificate";
  readonly name: string;
  readonly spec: object;
}

/**
 * A private CA, and one certificate for all Vault servers. A server reads its certificate only at its
 * start. The certificate is therefore renewed every 100 days and stays valid for 720 more. Browsers
 * accept at most 825 days.
 */
export function certificateObjects(flavor: Flavor): readonly CertificateObject[] {
  return [
    { kind: "Issuer", name: "vault-self-signed", spec: { selfSigned: {} } },
    {
      kind: "Certificate",
      name: caName,
      spec: {
        isCA: true,
        commonName: "vault",
        secretName: caName,
        duration: hours(3_650),
        renewBefore: hours(365),
        privateKey: { algorithm: "ECDSA", size: 256, rotationPolicy: "Never" },
        issuerRef: { name: "vault-self-signed", kind: "Issuer" },
      },
    },
    { kind: "Issuer", name: caName, spec: { ca: { secretName: caName } } },
    {
      kind: "Certificate",
      name: tlsSecret(flavor),
      spec: {
        secretName: tlsSecret(flavor),
        dnsNames: [
          ...vaultHosts(flavor),
          `${flavor.chart.release}.${vaultNamespace}.svc`,
          activeHost(flavor),
          "localhost",
        ],
        ipAddresses: ["127.0.0.1"],
        usages: ["digital signature", "key encipherment", "server auth"],
        duration: hours(820),
        renewBefore: hours(720),
        privateKey: { algorithm: "ECDSA", size: 256, rotationPolicy: "Always" },
        issuerRef: { name: caName, kind: "Issuer" },
      },
    },
  ];
}

/**
 * Creates the objects one after the other.
 *
 * @returns the certificate of the Vault servers
 */
export function createCertificates(
  name: string,
  flavor: Flavor,
  {
    parent,
    dependsOn,
  }: { readonly parent: pulumi.Resource; readonly dependsOn: readonly pulumi.Resource[] },
): readonly pulumi.Resource[] {
  let previous: readonly pulumi.Resource[] = [];
  for (const { kind, name: objectName, spec } of certificateObjects(flavor)) {
    previous = [
      operatorObject(
        `${name}-${objectName}-${kind.toLowerCase()}`,
        {
          apiVersion: "cert-manager.io/v1",
          kind,
          name: objectName,
          namespace: vaultNamespace,
          spec,
          awaited: "condition=Ready",
        },
        { parent, dependsOn: [...dependsOn, ...previous] },
      ),
    ];
  }
  return previous;
}
