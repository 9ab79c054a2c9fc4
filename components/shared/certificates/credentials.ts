import {
  type CertificateAuthority,
  clientCertificate,
  type ClientCredentials,
} from "./clientCertificate";
import { administratorValidity, type Validity, validityOf } from "./validity";

/** Client credentials in the format of talosconfig, kubeconfig and the Talos provider: PEM in base64. */
export interface EncodedCredentials {
  readonly caCertificate: string;
  readonly clientCertificate: string;
  readonly clientKey: string;
}

/** A CA in the machine secrets of Talos: PEM in base64. */
interface EncodedAuthority {
  readonly cert: string;
  readonly key: string;
}

/** The CAs of the machine secrets that sign client certificates. */
export interface ClientAuthorities {
  readonly k8s: EncodedAuthority;
  readonly os: EncodedAuthority;
}

/** The API that a client connects to. */
export type Api = "talos" | "kubernetes";

const decodeBase64 = (base64: string): string => Buffer.from(base64, "base64").toString("utf8");
const encodeBase64 = (text: string): string => Buffer.from(text).toString("base64");

export const decoded = (credentials: EncodedCredentials): ClientCredentials => ({
  authorityPem: decodeBase64(credentials.caCertificate),
  certificatePem: decodeBase64(credentials.clientCertificate),
  privateKeyPem: decodeBase64(credentials.clientKey),
});

/** The CA that signs the client certificates of an API. */
export function authorityOf(api: Api, { k8s, os }: ClientAuthorities): CertificateAuthority {
  const { cert, key } = api === "talos" ? os : k8s;
  return { certificatePem: decodeBase64(cert), privateKeyPem: decodeBase64(key) };
}

/** Subjects of the administrator certificates that Talos issues. */
const subjects: Readonly<Record<Api, string>> = {
  talos: "O=os:admin",
  kubernetes: "O=system:masters, CN=admin",
};

async function createCredentials(
  api: Api,
  authority: CertificateAuthority,
  validity: Validity,
): Promise<EncodedCredentials> {
  const client = await clientCertificate(authority, subjects[api], validity);
  return {
    caCertificate: encodeBase64(client.authorityPem),
    clientCertificate: encodeBase64(client.certificatePem),
    clientKey: encodeBase64(client.privateKeyPem),
  };
}

/**
 * Administrator credentials that the program itself uses. They are valid as long as the CA, because a
 * renewal applies the machine config of every node again. They are stored only in the Pulumi state, which
 * contains the CA key too.
 */
export function programCredentials(
  api: Api,
  authorities: ClientAuthorities,
): Promise<EncodedCredentials> {
  const authority = authorityOf(api, authorities);
  return createCredentials(api, authority, validityOf(authority.certificatePem));
}

/**
 * Credentials for administrators. They are valid for a year, and `pulumi up` renews them every 90 days.
 */
export const administratorCredentials = (
  api: Api,
  authorities: ClientAuthorities,
  now: Date,
): Promise<EncodedCredentials> =>
  createCredentials(api, authorityOf(api, authorities), administratorValidity(now));
