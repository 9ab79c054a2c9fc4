import { createHash, createSign, generateKeyPairSync, randomUUID } from "node:crypto";
import type { IncomingMessage, RequestListener } from "node:http";
import { text } from "node:stream/consumers";
import type { Authority } from "../../../../../simulation/certificates";
import { serveName } from "./publicNames";

/* A small OIDC provider at the paths of Keycloak. It stands in for the cluster's login. */

export const providerHost = "sso.drill.test";
export const issuer = `https://${providerHost}/realms/drill`;
export const clientSecret = "secret-of-the-client";
const base = `${issuer}/protocol/openid-connect`;

export interface Person {
  readonly name: string;
  readonly groups: readonly string[];
}

interface Grant {
  readonly person: Person;
  readonly request: URLSearchParams;
}

const encoded = (value: object): string => Buffer.from(JSON.stringify(value)).toString("base64url");

const claimsOf = ({ name, groups }: Person) => ({
  sub: `id-of-${name}`,
  name,
  preferred_username: name,
  email: `${name}@example.org`,
  email_verified: true,
  groups,
});

export class Provider {
  readonly #keys = generateKeyPairSync("rsa", { modulusLength: 2048 });
  readonly #codes = new Map<string, Grant>();
  readonly #tokens = new Map<string, Person>();
  #stop: (() => void) | undefined;

  /** @param redirectUri the only one that the client has */
  public constructor(
    private readonly client: string,
    private readonly redirectUri: string,
  ) {}

  public async start(authority: Authority): Promise<void> {
    const listener: RequestListener = (request, response) => {
      void this.#answer(request).then((body) => {
        response.writeHead(body === undefined ? 401 : 200, { "content-type": "application/json" });
        response.end(JSON.stringify(body ?? { error: "invalid_request" }));
      });
    };
    this.#stop = await serveName(authority, providerHost, listener);
  }

  public stop(): void {
    this.#stop?.();
  }

  /** Logs a person in. @returns the URL to which the browser goes next @throws Error for a request of another client */
  public authorize(url: string, person: Person): string {
    const request = new URL(url).searchParams;
    const isValid =
      url.startsWith(`${base}/auth?`) &&
      request.get("client_id") === this.client &&
      request.get("redirect_uri") === this.redirectUri &&
      request.get("scope")?.split(" ").includes("openid");
    if (!isValid)
      throw new Error(`expected a request of ${this.client} for ${this.redirectUri}, got ${url}`);
    const code = randomUUID();
    this.#codes.set(code, { person, request });
    return `${this.redirectUri}?${new URLSearchParams({ code, state: request.get("state") ?? "" }).toString()}`;
  }

  async #answer(request: IncomingMessage): Promise<object | undefined> {
    const [, credentials = ""] = (request.headers.authorization ?? "").split(" ");
    switch (`https://${providerHost}${request.url ?? ""}`) {
      case `${issuer}/.well-known/openid-configuration`:
        return {
          issuer,
          authorization_endpoint: `${base}/auth`,
          token_endpoint: `${base}/token`,
          userinfo_endpoint: `${base}/userinfo`,
          jwks_uri: `${base}/certs`,
        };
      case `${base}/certs`:
        return { keys: [{ ...this.#keys.publicKey.export({ format: "jwk" }), kid: "drill" }] };
      case `${base}/token`:
        return this.#redeem(credentials, new URLSearchParams(await text(request)));
      case `${base}/userinfo`: {
        const person = this.#tokens.get(credentials);
        return person && claimsOf(person);
      }
      default:
        return undefined;
    }
  }

  #redeem(basic: string, form: URLSearchParams): object | undefined {
    const code = form.get("code") ?? "";
    const grant = this.#codes.get(code);
    if (grant === undefined || atob(basic) !== `${this.client}:${clientSecret}`) return undefined;
    this.#codes.delete(code);
    const { person, request } = grant;
    const challenge = createHash("sha256")
      .update(form.get("code_verifier") ?? "")
      .digest("base64url");
    if ((request.get("code_challenge") ?? challenge) !== challenge) return undefined;
    const token = randomUUID();
    this.#tokens.set(token, person);
    const iat = Math.floor(Date.now() / 1000);
    const claims = {
      iss: issuer,
      aud: this.client,
      iat,
      exp: iat + 300,
      nonce: request.get("nonce") ?? undefined,
    };
    const signed = `${encoded({ alg: "RS256", kid: "drill" })}.${encoded({ ...claims, ...claimsOf(person) })}`;
    const signature = createSign("sha256").update(signed).sign(this.#keys.privateKey, "base64url");
    return {
      access_token: token,
      token_type: "Bearer",
      expires_in: 300,
      id_token: `${signed}.${signature}`,
    };
  }
}
