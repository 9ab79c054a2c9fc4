import { createHash, webcrypto } from "node:crypto";
import * as https from "node:https";
import { TLSSocket } from "node:tls";
import * as x509 from "../../base/secrets/x509";
import type { CertificateAuthority } from "../../components/shared/certificates/clientCertificate";
import { readPrivateKey } from "../../base/secrets/signer";
import {
  listen,
  type ListedMember,
  type Listener,
  serveMachineApi,
} from "../../simulation/machineApi/server";

const ecdsa = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
export const ed25519 = { name: "Ed25519" };
const hourMilliseconds = 3_600_000;

/** Creates a CA as Talos does: P-256 for Kubernetes, Ed25519 for the Talos API. */
export async function certificateAuthority(
  algorithm: typeof ecdsa | typeof ed25519 = ecdsa,
  addresses: readonly string[] = [],
  notAfter = new Date(Date.now() + hourMilliseconds),
): Promise<CertificateAuthority> {
  x509.cryptoProvider.set(webcrypto);
  const keys = (await webcrypto.subtle.generateKey(algorithm, true, [
    "sign",
    "verify",
  ])) as webcrypto.CryptoKeyPair;
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: "O=authority",
    notBefore: new Date(Date.now() - hourMilliseconds),
    notAfter,
    keys,
    signingAlgorithm: algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(true, undefined, true),
      // The CA certificate is also the server certificate for these addresses.
      new x509.SubjectAlternativeNameExtension(
        addresses.map((value) => ({ type: "ip" as const, value })),
      ),
    ],
  });
  const privateKey = await webcrypto.subtle.exportKey("pkcs8", keys.privateKey);
  return {
    certificatePem: certificate.toString("pem"),
    // Talos uses its own PEM label for Ed25519 keys.
    privateKeyPem: x509.PemConverter.encode(
      privateKey,
      algorithm === ed25519 ? "ED25519 PRIVATE KEY" : "PRIVATE KEY",
    ),
  };
}

/** Responses of a simulated control plane. A test can change them at any time. */
export interface ControlPlaneAnswers {
  readyzStatus: number;
  readyzBody: string;
  /** Status of the condition `Ready`, by node. */
  nodes?: Record<string, string>;
  /** Default: no data. */
  hasEtcdData?: () => boolean;
  stage?: string;
  /** The voting etcd members; undefined if etcd does not respond. */
  members: readonly { readonly name: string; readonly address: string }[] | undefined;
}

export const readyBody = "[+]ping ok\n[+]etcd ok\n[+]etcd-readiness ok\nreadyz check passed\n";

export interface Authorities {
  readonly kubernetes: CertificateAuthority;
  readonly talos: CertificateAuthority;
}

export interface SimulatedControlPlane {
  readonly answers: ControlPlaneAnswers;
  /** Certificate subjects of the API server's clients, in the order of their requests. */
  readonly clients: readonly string[];
  readonly close: () => Promise<void>;
}

/** Derived from the name, so that all control planes report the same ID. */
const memberId = (name: string): string =>
  createHash("sha256").update(name).digest("hex").slice(0, 16);

export const tls = ({ certificatePem, privateKeyPem }: CertificateAuthority) => ({
  ca: certificatePem,
  cert: certificatePem,
  key: readPrivateKey(privateKeyPem).export({ format: "pem", type: "pkcs8" }),
  requestCert: true,
  rejectUnauthorized: true,
});

function startApiServer(
  address: string,
  authority: CertificateAuthority,
  answers: ControlPlaneAnswers,
  clients: string[],
): Promise<Listener> {
  const server = https.createServer(tls(authority), (request, response) => {
    if (!(request.socket instanceof TLSSocket)) throw new Error("a connection without TLS");
    const { subject } = request.socket.getPeerCertificate();
    clients.push(`${String(subject.O)}/${String(subject.CN)}`);
    const nodeStatus = answers.nodes?.[request.url?.replace("/api/v1/nodes/", "") ?? ""];
    if (nodeStatus !== undefined) {
      response.end(
        JSON.stringify({ status: { conditions: [{ type: "Ready", status: nodeStatus }] } }),
      );
      return;
    }
    const isKnown = request.url === "/readyz?verbose";
    response.writeHead(isKnown ? answers.readyzStatus : 404);
    response.end(isKnown ? answers.readyzBody : "");
  });
  return listen(server, address, 6443);
}

/**
 * Serves the APIs that the gate queries on a loopback address: `/readyz` on port 6443 and etcd's member list on
 * port 50000. Both require a client certificate.
 */
export async function startControlPlane(
  address: string,
  authorities: Authorities,
  members: ControlPlaneAnswers["members"],
): Promise<SimulatedControlPlane> {
  const answers: ControlPlaneAnswers = { readyzStatus: 200, readyzBody: readyBody, members };
  const clients: string[] = [];
  const listed = (): readonly ListedMember[] | undefined =>
    answers.members?.map(({ name, address: host }) => ({
      id: memberId(name),
      name,
      address: host,
    }));
  const listeners = [
    await serveMachineApi(address, tls(authorities.talos), listed, undefined, {
      hasEtcdData: () => answers.hasEtcdData?.() ?? false,
      stage: () => answers.stage ?? "running",
    }),
    await startApiServer(address, authorities.kubernetes, answers, clients),
  ];
  return {
    answers,
    clients,
    close: async () => {
      await Promise.all(listeners.map((listener) => listener.close()));
    },
  };
}
