import type { CertificateAuthority } from "../../components/shared/certificates/clientCertificate";
import { certificateAuthority, ed25519 } from "./controlPlanes";

const base64 = (text: string): string => Buffer.from(text).toString("base64");
const encoded = ({ certificatePem, privateKeyPem }: CertificateAuthority) => ({
  cert: base64(certificatePem),
  key: base64(privateKeyPem),
});

const year = 365 * 24 * 3_600_000;
/** Expiry of the CAs in `machineSecrets`. */
export const authorityEnd = new Date(Math.floor(Date.now() / 1_000) * 1_000 + 10 * year);

/** Machine secrets as the Talos provider returns them, with authorities that can sign. */
export async function machineSecrets() {
  const kubernetes = encoded(await certificateAuthority(undefined, [], authorityEnd));
  const unused = { cert: base64("certificate"), key: base64("key") };
  return {
    certs: {
      etcd: unused,
      k8s: kubernetes,
      k8sAggregator: unused,
      k8sServiceaccount: { key: unused.key },
      os: encoded(await certificateAuthority(ed25519, [], authorityEnd)),
    },
    cluster: { id: "id", secret: "cluster-secret" },
    secrets: { bootstrapToken: "token", secretboxEncryptionSecret: "box" },
    trustdinfo: { token: "trustd" },
  };
}
