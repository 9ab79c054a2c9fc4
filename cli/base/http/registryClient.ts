import { FixableError } from "../../../config/base/fixableError";
import type { ImageName } from "../../../config/model/images/imageName";
import { bytesUpTo } from "../../../config/base/bytesUpTo";
import {
  type Challenge,
  challengesIn,
  parseToken,
  tokenUrl,
} from "../../../config/base/http/challenge";
import { redirectLimit, redirectTarget } from "../../../config/base/http/redirect";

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

const redirectStatuses = [301, 302, 303, 307, 308];

/** Follows redirects, but none to `http:` at another host. @param send makes one request, with the headers for its URL */
async function follow(first: URL, send: (url: URL) => Promise<Response>): Promise<Response> {
  for (let [url, count] = [first, 0]; count <= redirectLimit; count += 1) {
    const response = await send(url);
    const location = response.headers.get("location");
    if (!redirectStatuses.includes(response.status) || location === null) return response;
    await response.body?.cancel();
    url = redirectTarget(url, location);
  }
  throw new Error(`it redirects more than ${redirectLimit} times`);
}

/** Registries accept manifests of up to 4 MiB. */
const limitMiB = 8;

/** The body of a response. The limit applies after its decompression. */
async function registryText({ body }: Response): Promise<string> {
  const bytes = body === null ? Buffer.of() : await bytesUpTo(body, limitMiB * 1_048_576);
  if (bytes === undefined) throw new Error(`its answer has more than ${limitMiB} MiB`);
  return bytes.toString();
}

export type RegistryAnswer = Pick<Response, "url" | "headers"> & { readonly text: string };

/** The token in the response of a token service. @param subject the host that has named the service */
async function tokenIn(response: Response, subject: string): Promise<string> {
  const { ok, status } = response;
  if (!ok) {
    await response.body?.cancel();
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
    const response = await follow(first, (url) => this.#sendAuthorized(url, method, signal));
    const { ok, status, url, headers } = response;
    if (ok) return { url, headers, text: await registryText(response) };
    await response.body?.cancel();
    // Some registries have no HEAD.
    if (method === "HEAD" && status === 405) return this.get(resource, signal);
    throw new RegistryError(`${this.#subject(new URL(url))} returned the status ${status}`, status);
  }

  /** Who has answered, at the start of a reason. */
  #subject({ origin, host }: URL): string {
    return origin === this.#base.origin ? "it" : `it redirects to ${host}, which`;
  }

  /** Answers a challenge once, also that for an expired token. */
  async #sendAuthorized(url: URL, method: string, signal: AbortSignal): Promise<Response> {
    const send = (): Promise<Response> => {
      const authorization = this.#authorizations.get(url.origin);
      const headers = { accept: this.#accept, ...(authorization && { authorization }) };
      return fetch(url, { method, headers, signal, redirect: "manual" });
    };
    this.#origins.add(url.origin);
    const response = await send();
    const challenges = challengesIn(response.headers);
    if (response.status !== 401 || challenges.length === 0) return response;
    await response.body?.cancel();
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
    const response = await follow(service, (url) => {
      const headers = basic && url.origin === service.origin ? { authorization: basic } : {};
      return fetch(url, { headers, signal, redirect: "manual" });
    });
    return `Bearer ${await tokenIn(response, subject)}`;
  }
}
