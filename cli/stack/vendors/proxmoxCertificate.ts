import type { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { isIP } from "node:net";
import { connect } from "node:tls";
import { messageOf } from "../../../base/messageOf";
import type { Change } from "../../../config/problems/fix";
import { curlCommand, NoResponseError, trusting } from "../../base/http/request";
import { UnavailableError } from "../../base/unavailableError";
import type { Proxmox, ProxmoxLogin, ProxmoxTrust } from "./proxmox";

/*
 * Proxmox VE serves only the certificate of the host, which it renews every two years. It returns its root only to a
 * token. So the owner confirms the served certificate, and the token then fetches the root from that server alone.
 */

const timeoutMilliseconds = 10_000;

export interface ServedCertificate {
  readonly endpoint: string;
  readonly certificate: X509Certificate;
  /** The other certificates of its chain, the root last. They are not verified. */
  readonly issuers: readonly X509Certificate[];
  /** Whether it passes the verification with the public roots and `ca`. */
  readonly isTrusted: boolean;
}

const hostOf = (endpoint: string): string => new URL(endpoint).hostname.replaceAll(/[[\]]/g, "");

/** Makes a TLS handshake, and sends no request. @throws NoResponseError */
export async function servedCertificate(
  endpoint: string,
  ca: string | undefined,
  interruption: AbortSignal,
): Promise<ServedCertificate> {
  const [url, host] = [new URL(endpoint), hostOf(endpoint)];
  const socket = connect({
    host,
    port: Number(url.port || 443),
    ...(isIP(host) === 0 && { servername: host }),
    ...trusting(ca),
    rejectUnauthorized: false,
  });
  try {
    const signal = AbortSignal.any([AbortSignal.timeout(timeoutMilliseconds), interruption]);
    await once(socket, "secureConnect", { signal });
    const chain: X509Certificate[] = [];
    for (let next = socket.getPeerX509Certificate(); next; next = next.issuerCertificate)
      chain.push(next);
    const [certificate, ...issuers] = chain;
    if (certificate === undefined) throw new Error("it has no certificate");
    return { endpoint, certificate, issuers, isTrusted: socket.authorized };
  } catch (error) {
    interruption.throwIfAborted();
    throw new NoResponseError(
      `${url.host} does not respond: ${messageOf(error)}`,
      curlCommand(url),
    );
  } finally {
    socket.destroy();
  }
}

/** Why no root can make the certificate valid. The provider and the CSI driver accept no name outside its SANs. */
export function certificateFault({
  endpoint,
  certificate,
}: ServedCertificate): UnavailableError | undefined {
  const [host, now] = [hostOf(endpoint), new Date()];
  const renewal =
    "on the host, run 'pvecm updatecerts --force && systemctl restart pveproxy', or renew the certificate that you have installed";
  const name = isIP(host)
    ? certificate.checkIP(host)
    : certificate.checkHost(host, { subject: "never" });
  if (name === undefined) {
    const names = certificate.subjectAltName?.replaceAll(/DNS:|IP Address:/g, "") ?? "no name";
    return new UnavailableError(
      `${endpoint}: expected a certificate for ${host}, got one for ${names}`,
      `use one of its names or addresses. If the host's address has changed: ${renewal}. See docs/start/getting-started.md#the-certificate-of-proxmox`,
    );
  }
  if (certificate.validFromDate <= now && now <= certificate.validToDate) return undefined;
  return new UnavailableError(
    `${endpoint}: expected a valid certificate, got one from ${certificate.validFrom} to ${certificate.validTo}`,
    `check the clocks. Or, ${renewal}`,
  );
}

/** What the owner compares. */
export const fingerprintLines = ({
  endpoint,
  certificate,
}: ServedCertificate): readonly string[] => [
  `${endpoint} has a certificate of an unknown authority. Its SHA-256 fingerprint is`,
  `  ${certificate.fingerprint256}`,
  "On the host, 'pvenode cert info' prints the true one: that of pveproxy-ssl.pem, or else of pve-ssl.pem.",
];

/** @throws UnavailableError unless the text is the fingerprint of the certificate, with or without colons */
export function requireFingerprint(
  { endpoint, certificate }: ServedCertificate,
  text: string,
): void {
  const digits = (fingerprint: string): string =>
    fingerprint.replaceAll(/[\s:]/g, "").toUpperCase();
  if (digits(text) === digits(certificate.fingerprint256)) return;
  throw new UnavailableError(
    `${endpoint}: its certificate is not confirmed, so the token was not sent. Its fingerprint is ${certificate.fingerprint256}`,
    "compare it with 'pvenode cert info' on the host. If no certificate there has it, another device answers at this address",
  );
}

/** Trusts a certificate that the owner has confirmed, until its root is known. */
export const pinnedTo = ({
  endpoint,
  certificate,
}: ServedCertificate): Omit<ProxmoxLogin, "token"> => ({
  endpoint,
  insecure: false,
  ca: certificate.toString(),
});

/**
 * The root of a certificate that the owner has confirmed, in PEM. For one of the owner's own authority, it is the last
 * certificate of the served chain.
 *
 * @param account whose login is `pinnedTo` that certificate
 */
export async function rootOf(
  { certificate, issuers }: ServedCertificate,
  account: Proxmox,
): Promise<string> {
  const candidates = [...issuers, ...(await account.certificates())];
  const root = candidates.reduce(
    (signed, issuer) => (issuer.ca && signed.verify(issuer.publicKey) ? issuer : signed),
    certificate,
  );
  return root.toString();
}

/** The edits that give the stack file this trust. */
export function trustChanges(
  current: ProxmoxTrust & { readonly caFile?: string | undefined },
  { ca, insecure }: ProxmoxTrust,
): readonly Change[] {
  if (ca === current.ca && insecure === current.insecure) return [];
  const at = (key: string): string => `sites.home.proxmox.${key}`;
  const rootKey = current.caFile === undefined ? "ca" : "caFile";
  return [
    ...(current.insecure ? [{ path: at("insecure") }] : []),
    ...(current.ca === undefined ? [] : [{ path: at(rootKey) }]),
    ...(insecure ? [{ path: at("insecure"), value: true }] : []),
    ...(ca === undefined ? [] : [{ path: at("ca"), value: ca }]),
  ];
}
