import { Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { FixableError } from "../../../base/fixableError";
import type { ImageName } from "../../../platform/apps/images/imageName";
import { bytesUpTo } from "../../../base/bytesUpTo";
import { type Challenge, challengesIn, parseToken, tokenUrl } from "../../../base/http/challenge";
import { httpRequest, type StreamedResponse } from "../../../base/http/client";
import { followRedirects } from "../../../base/http/redirect";

/* Requests of the OCI distribution API. */

export interface RegistryLogin {
  readonly username: string;
  readonly password: string;
}

/** The registry has answered with an error. */
export class RegistryError extends FixableError {
  public constructor(
    message: string,
    public readonly status: number,
  ) {
    super(message);
  }
}

const isThisMachine = (host: string): boolean => /^(localhost|127(\.\d+){3})(:|$)/.test(host);

/** As Docker does, it uses plain HTTP only for this machine. */
export const registryUrl = (registry: string): URL =>
  new URL(
    `${isThisMachine(registry) ? "http" : "https"}://${registry === "docker.io" ? "registry-1.docker.io" : registry}/v2/`,
  );

/** One request to a registry or its token service. Some reject a client without a name. */
export const registryRequest = (
  url: URL,
  signal: AbortSignal,
  headers: Readonly<Record<string, string>> = {},
  method = "GET",
): Promise<StreamedResponse> =>
  httpRequest(url, {
    method,
    signal,
    headers: { "user-agent": "node", accept: "*/*", "accept-encoding": "gzip", ...headers },
  });

const isSuccess = (status: number): boolean => status >= 200 && status < 300;

/** Registries accept manifests of up to 4 MiB. */
const limitMiB = 8;

/** The body of a response. The limit applies after its decompression. */
async function registryText({ body, headers }: StreamedResponse): Promise<string> {
  const isCompressed = headers.get("content-encoding") === "gzip";
  const content = isCompressed ? Readable.from(body).compose(createGunzip()) : body;
  const bytes = await bytesUpTo(content, limitMiB * 1_048_576);
  if (bytes === undefined) throw new Error(`its answer has more than ${limitMiB} MiB`);
  return bytes.toString();
}

export type RegistryAnswer = Pick<StreamedResponse, "url" | "headers"> & { readonly text: string };

/** The token in the response of a token service. @param subject the host that has named the service */
async function tokenIn(response: StreamedResponse, subject: string): Promise<string> {
  const { status } = response;
  if (!isSuccess(status)) {
    response.cancel();
    const reason = [401, 403].includes(status) ? "needs a login" : `returned the status ${status}`;
    throw new RegistryError(`${subject} ${reason}`, status);
  }
  return parseToken(await registryText(response));
}

/**
 * Reads one repository of a registry, as containerd does. Each host on the way has its own authorization. The login
 * goes only to the registry, and to the token service that the registry itself names.
 */
export class RegistryClient {
  readonly #base: URL;
  readonly #scope: string;
  readonly #accept: string;
  readonly #basic: string | undefined;
  /** The header `Authorization`, by the origin that has asked for it. */
  readonly #authorizations = new Map<string, string>();
  /** The registry, and the targets of its redirects. */
  readonly #origins: Set<string>;

  public constructor(
    { registry, repository }: Pick<ImageName, "registry" | "repository">,
    options: { accept?: string; login?: RegistryLogin | undefined } = {},
  ) {
    const { accept = "application/json", login } = options;
    this.#base = new URL(`${repository}/`, registryUrl(registry));
    this.#scope = `repository:${repository}:pull`;
    this.#accept = accept;
    this.#basic =
      login && `Basic ${Buffer.from(`${login.username}:${login.password}`).toString("base64")}`;
    this.#origins = new Set([this.#base.origin]);
  }

  /**
   * @param resource a path below the repository, or a URL that the registry has linked
   * @throws RegistryError unless the response is a success
   */
  public async get(
    resource: string | URL,
    signal: AbortSignal,
    method: "GET" | "HEAD" = "GET",
  ): Promise<RegistryAnswer> {
    const first = new URL(resource, this.#base);
    if (!this.#origins.has(first.origin))
      throw new Error(`it links to another host, ${first.host}`);
    const response = await followRedirects(first, (url) =>
      this.#sendAuthorized(url, method, signal),
    );
    const { status, url, headers } = response;
    if (isSuccess(status)) return { url, headers, text: await registryText(response) };
    response.cancel();
    // Some registries have no HEAD.
    if (method === "HEAD" && status === 405) return this.get(resource, signal);
    throw new RegistryError(`${this.#subject(url)} returned the status ${status}`, status);
  }

  /** Who has answered, at the start of a reason. */
  #subject({ origin, host }: URL): string {
    return origin === this.#base.origin ? "it" : `it redirects to ${host}, which`;
  }

  /** Answers a challenge once, also that for an expired token. */
  async #sendAuthorized(url: URL, method: string, signal: AbortSignal): Promise<StreamedResponse> {
    const send = (): Promise<StreamedResponse> => {
      const authorization = this.#authorizations.get(url.origin);
      const headers = { accept: this.#accept, ...(authorization && { authorization }) };
      return registryRequest(url, signal, headers, method);
    };
    this.#origins.add(url.origin);
    const response = await send();
    const challenges = challengesIn(response.headers);
    if (response.status !== 401 || challenges.length === 0) return response;
    response.cancel();
    this.#authorizations.set(url.origin, await this.#authorization(url, challenges, signal));
    return send();
  }

  async #authorization(
    challenger: URL,
    challenges: readonly Challenge[],
    signal: AbortSignal,
  ): Promise<string> {
    const basic = challenger.origin === this.#base.origin ? this.#basic : undefined;
    const subject = this.#subject(challenger);
    const bearer = challenges.find(({ scheme }) => scheme === "bearer");
    if (bearer === undefined) {
      if (basic !== undefined) return basic;
      throw new RegistryError(`${subject} needs a login`, 401);
    }
    const service = tokenUrl(bearer, this.#scope);
    const isLocal = isThisMachine(this.#base.host) && isThisMachine(service.host);
    if (basic !== undefined && service.protocol !== "https:" && !isLocal) {
      throw new Error(`it asks for the password without TLS, at ${service.host}`);
    }
    const response = await followRedirects(service, (url) => {
      const headers = basic && url.origin === service.origin ? { authorization: basic } : {};
      return registryRequest(url, signal, headers);
    });
    return `Bearer ${await tokenIn(response, subject)}`;
  }
}
