import { X509Certificate } from "node:crypto";
import { mkdtempSync, writeFileSync } from "node:fs";
import { numberAt, objectsAt, textAt } from "../../../../../base/json";
import { messageOf } from "../../../../../base/messageOf";
import { ciliumCluster, namespace } from "../../../../../platform/features/hubble/certificates";
import { isTrue } from "../../../../../lab/kubernetes/apiObject";
import type { Context } from "../../../grounds/cilium/deployment";
import type { Node } from "../../../grounds/cilium/nodes";
import { workDirectory } from "../../../grounds/cilium/sandbox";
import type { CiliumStage } from "../../../grounds/cilium/stage";
import { hubble } from "./client";

export const agentPort = 4244;

export interface KeyPair {
  readonly certificatePem: string;
  readonly privateKeyPem: string;
}

export async function keyPairIn({ client }: CiliumStage, name: string): Promise<KeyPair> {
  const secret = await client.get({ apiVersion: "v1", kind: "Secret", namespace, name });
  return {
    certificatePem: atob(textAt(secret, "data", "tls.crt")),
    privateKeyPem: atob(textAt(secret, "data", "tls.key")),
  };
}

export const serialOf = (pem: string): string => new X509Certificate(pem).serialNumber;

/** Sets the condition that `cmctl renew` sets, and waits for the new certificate. */
export async function renew(context: Context, name: string): Promise<void> {
  const { client } = context.stage;
  const reference = { apiVersion: "cert-manager.io/v1", kind: "Certificate", namespace, name };
  const before = (await client.get(reference)) ?? {};
  const issuing = {
    type: "Issuing",
    status: "True",
    reason: "ManuallyTriggered",
    lastTransitionTime: new Date().toISOString(),
  };
  const conditions = [...objectsAt(before, "status", "conditions"), issuing];
  await client.patch(reference, { status: { conditions } }, "status");
  const isRenewed = async (): Promise<boolean> => {
    const now = (await client.get(reference)) ?? {};
    const hasNewRevision =
      numberAt(now, "status", "revision") > numberAt(before, "status", "revision");
    return hasNewRevision && isTrue(now, "Ready");
  };
  await context.eventually(`${name} is renewed`, true, isRenewed, 90);
}

/** The serial number of the certificate that an agent presents. */
export async function servedSerial({ sandbox, address }: Node): Promise<string> {
  // Without a client certificate, openssl prints the server's, and can fail.
  const command = `openssl s_client -alpn h2 -connect ${address}:${agentPort} </dev/null || true`;
  return serialOf(await sandbox.run(["sh", "-c", command]));
}

/**
 * Asks an agent for its status from its own node, and trusts one authority.
 *
 * @returns `accepted`, `refused` by the agent, or the client's error
 */
export async function answerOfAgent(
  { sandbox, address, nodeName }: Node,
  authorityPem: string,
  keyPair?: KeyPair,
): Promise<string> {
  const directory = mkdtempSync(`${workDirectory}/client-`);
  const files = {
    "tls-ca-cert-files": authorityPem,
    ...(keyPair && {
      "tls-client-cert-file": keyPair.certificatePem,
      "tls-client-key-file": keyPair.privateKeyPem,
    }),
  };
  for (const [flag, pem] of Object.entries(files)) writeFileSync(`${directory}/${flag}`, pem);
  const flags = [
    `--server=tls://${address}:${agentPort}`,
    `--tls-server-name=${nodeName}.${ciliumCluster}.hubble-grpc.cilium.io`,
    ...Object.keys(files).map((flag) => `--${flag}=${directory}/${flag}`),
  ];
  // In TLS 1.3, the client can write before it reads the server's alert.
  const refusal = /remote error: tls|broken pipe|connection reset by peer/;
  return hubble(sandbox, "status", ...flags).then(
    () => "accepted",
    (error: unknown) => (refusal.test(messageOf(error)) ? "refused" : messageOf(error)),
  );
}
