import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { isIP } from "node:net";
import type { Duplex } from "node:stream";
import { checkServerIdentity, connect, type TLSSocket } from "node:tls";
import { upstreamHeader } from "../../../platform/apps/model/upstreamHeader";
import { printable } from "../../base/terminal/printable";
import { codeOf } from "./diagnosis";

export interface ServedCertificate {
  readonly fingerprint: string;
  /** Why a client rejects it. `staging` and `untrusted` have the right name and dates. */
  readonly fault: "name" | "dates" | "staging" | "untrusted" | undefined;
  /** Such as "a staging certificate". */
  readonly description: string;
}

/** How far an HTTPS request came. */
export interface Visit {
  readonly certificate?: ServedCertificate;
  readonly response?: { readonly status: number; readonly location: string; readonly body: string };
  /** Whether the response has the header that Envoy adds to those of a pod. */
  readonly isFromPod?: boolean;
  /** Why it ended early. */
  readonly error?: string;
}

interface VisitOptions {
  /** In PEM. Default: the public roots. */
  readonly roots: readonly string[] | undefined;
  /** Otherwise it ends after the handshake. */
  readonly sendsRequest: boolean;
  readonly timeoutSeconds: number;
  readonly interruption: AbortSignal;
}

const maximumBodyLength = 65_536;

function certificateOf(socket: TLSSocket, host: string): ServedCertificate {
  const peer = socket.getPeerCertificate();
  const issuer = printable(String(peer.issuer.CN ?? peer.issuer.O ?? "an unnamed issuer"));
  const judged = (fault: ServedCertificate["fault"], description: string): ServedCertificate => ({
    fingerprint: peer.fingerprint256,
    fault,
    description,
  });
  if (checkServerIdentity(host, peer) !== undefined)
    return judged(
      "name",
      `a certificate for ${printable(peer.subjectaltname?.replaceAll("DNS:", "") ?? "another name")}`,
    );
  if (Date.now() < Date.parse(peer.valid_from) || Date.now() > Date.parse(peer.valid_to))
    return judged(
      "dates",
      `a certificate that is valid only from ${peer.valid_from} to ${peer.valid_to}`,
    );
  if (socket.authorized) return judged(undefined, "a valid certificate");
  return issuer.startsWith("(STAGING)")
    ? judged("staging", "a staging certificate")
    : judged(
        "untrusted",
        `an untrusted certificate of ${issuer} (${String(socket.authorizationError)})`,
      );
}

async function responseOf(socket: TLSSocket, url: URL, signal: AbortSignal): Promise<Visit> {
  const headers = { host: url.host, "user-agent": "hybrid-verify" };
  const request = get({ createConnection: () => socket, path: url.pathname, headers, signal });
  const [response] = (await once(
    request.on("error", () => undefined),
    "response",
  )) as [IncomingMessage];
  let body = "";
  for await (const part of response.setEncoding("utf8")) {
    body += String(part);
    if (body.length > maximumBodyLength) break;
  }
  const [status, location] = [response.statusCode ?? 0, response.headers.location ?? ""];
  return { response: { status, location, body }, isFromPod: upstreamHeader in response.headers };
}

/**
 * Requests a URL over a connection, and closes it. It continues after an invalid certificate, which the result
 * describes: the request has no credentials.
 */
export async function visit(connection: Duplex, url: URL, options: VisitOptions): Promise<Visit> {
  const { roots, sendsRequest, timeoutSeconds, interruption } = options;
  const timeout = AbortSignal.timeout(timeoutSeconds * 1_000);
  const signal = AbortSignal.any([timeout, interruption]);
  const host = url.hostname;
  const socket = connect({
    socket: connection.on("error", () => undefined),
    host,
    ...(isIP(host) === 0 && { servername: host }),
    ...(roots && { ca: [...roots] }),
    rejectUnauthorized: false,
  }).on("error", () => undefined);
  let result: Visit = {};
  try {
    await once(socket, "secureConnect", { signal });
    result = { certificate: certificateOf(socket, host) };
    return sendsRequest ? { ...result, ...(await responseOf(socket, url, signal)) } : result;
  } catch (error) {
    interruption.throwIfAborted();
    return { ...result, error: timeout.aborted ? "timeout" : codeOf(error) };
  } finally {
    socket.destroy();
    connection.destroy();
  }
}
