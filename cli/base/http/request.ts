import { text } from "node:stream/consumers";
import { getCACertificates, type SecureContextOptions } from "node:tls";
import { httpRequest } from "../../../base/http/client";
import { messageOf } from "../../../base/messageOf";
import { canonicalRoots } from "../../../config/model/network/trustedRoots";
import { UnavailableError } from "../unavailableError";

const timeoutMilliseconds = 20_000;

/** This machine does not trust the authority that signed the server's certificate. */
export class UntrustedCertificateError extends UnavailableError {}

export class NoResponseError extends UnavailableError {}

/** Error codes of Node.js for certificates that fail verification, such as `DEPTH_ZERO_SELF_SIGNED_CERT`. */
const certificateErrors = /CERT|SIGNATURE/;

interface RequestOptions {
  readonly method?: "GET" | "POST" | "PUT" | "DELETE";
  /** Header value, including the secret. */
  readonly authorization?: string;
  readonly body?: string;
  /** Of the body; JSON by default. */
  readonly contentType?: string;
  /** Accept any certificate. */
  readonly insecure?: boolean;
  /** Certificates in PEM that are trusted beside the public roots. */
  readonly ca?: string | undefined;
  /** Connect with this version of IP only. */
  readonly family?: 4;
  readonly signal?: AbortSignal | undefined;
}

export interface HttpResponse {
  readonly status: number;
  /** Text after the status code. Proxmox VE puts its error message there. */
  readonly phrase: string;
  readonly body: string;
  /** The server's clock minus the local clock, in seconds; undefined without a Date header. */
  readonly skewSeconds: number | undefined;
}

/** Trusts these certificates beside the public roots. As in Go, they need not be roots. */
export const trusting = (ca: string | undefined): SecureContextOptions =>
  ca === undefined
    ? {}
    : { ca: [canonicalRoots(ca) ?? "", ...getCACertificates()], allowPartialTrustChain: true };

/** The command that shows why a server does not respond as expected. */
export const curlCommand = (address: string | URL): string =>
  `curl -sv ${new URL(address).origin}/`;

/**
 * Sends a request and returns the response, whatever its status.
 *
 * @throws UntrustedCertificateError if the certificate fails verification
 * @throws NoResponseError if the server does not respond
 */
export async function sendRequest(
  address: string | URL,
  {
    method = "GET",
    authorization,
    body,
    contentType,
    insecure = false,
    ca,
    family,
    signal,
  }: RequestOptions = {},
): Promise<HttpResponse> {
  const url = new URL(address);
  const options = {
    method,
    body,
    rejectUnauthorized: !insecure,
    ...trusting(ca),
    agent: false as const,
    family,
    signal: AbortSignal.any([
      AbortSignal.timeout(timeoutMilliseconds),
      ...(signal ? [signal] : []),
    ]),
    headers: {
      ...(authorization !== undefined && { authorization }),
      ...(body !== undefined && {
        "content-type": contentType ?? "application/json",
        "content-length": String(Buffer.byteLength(body)),
      }),
    },
  };
  const start = Date.now();
  try {
    const response = await httpRequest(url, options);
    const content = await text(response.body);
    // The Date header has whole seconds, and was written between the request and the response.
    const localTime = (start + Date.now()) / 2;
    const serverTime = Date.parse(response.headers.get("date") ?? "") + 500;
    return {
      status: response.status,
      phrase: response.phrase,
      body: content,
      skewSeconds: Number.isNaN(serverTime) ? undefined : (serverTime - localTime) / 1_000,
    };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const fix = curlCommand(url);
    throw certificateErrors.test(code ?? "")
      ? new UntrustedCertificateError(`${url.host}: certificate is not trusted (${code})`, fix)
      : new NoResponseError(`${url.host} does not respond: ${messageOf(error)}`, fix);
  }
}

/** The parsed body of a response. @throws UnavailableError if it is not JSON */
export function jsonBody(address: string | URL, { body, status }: HttpResponse): unknown {
  try {
    return JSON.parse(body);
  } catch {
    throw new UnavailableError(
      `${new URL(address).host} returned HTTP ${status} and a body that is not JSON`,
      curlCommand(address),
    );
  }
}
