import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import type { Json } from "../../../../../base/json";
import { addressOf, type Context } from "../pods/podDrill";

export interface Answer {
  readonly status: number;
  readonly location: string;
  readonly body: string;
  json(): Json;
}

interface Call {
  readonly method?: string;
  /** Sent as JSON, as a form, or as it is. */
  readonly body?: object | URLSearchParams | Buffer;
  readonly headers?: Readonly<Record<string, string>>;
}

export const basic = (user = "", password = ""): Record<string, string> => ({
  authorization: `Basic ${btoa(`${user}:${password}`)}`,
});

export const bearer = (token = ""): Record<string, string> => ({
  authorization: `Bearer ${token}`,
});

function encoded(body: unknown): Buffer | string {
  if (body instanceof URLSearchParams) return body.toString();
  return Buffer.isBuffer(body) ? body : JSON.stringify(body);
}

/** A client with cookies. Its requests reach the Service of an application with the headers of the Gateway. */
export class Visitor {
  readonly #cookies = new Map<string, string>();

  public constructor(
    private readonly address: string,
    private readonly hostname: string,
    private readonly port = 80,
    public readonly origin = `https://${hostname}`,
  ) {}

  /** A browser at `http://<node>:<port>`. No proxy adds headers, and it drops secure cookies. */
  public static at(origin: string): Visitor {
    const { hostname, host, port } = new URL(origin);
    return new Visitor(hostname, host, Number(port), origin);
  }

  public static async of(context: Context, name: string, hostname: string): Promise<Visitor> {
    return new Visitor(await addressOf(context, name), hostname);
  }

  public cookie(prefix: string): readonly [string, string] | undefined {
    return [...this.#cookies].find(([name]) => name.startsWith(prefix));
  }

  /** @param target a path, or a URL on the host name */
  public async send(
    target: string,
    { body, method = body ? "POST" : "GET", headers }: Call = {},
  ): Promise<Answer> {
    const { pathname, search } = new URL(target, this.origin);
    const isSecure = this.origin.startsWith("https:");
    const isForm = body instanceof URLSearchParams;
    const all = {
      host: this.hostname,
      ...(isSecure
        ? { "x-forwarded-proto": "https", "x-forwarded-for": "198.51.100.7" }
        : method !== "GET" && { origin: this.origin }),
      "content-type": isForm ? "application/x-www-form-urlencoded" : "application/json",
      cookie: [...this.#cookies].map((pair) => pair.join("=")).join("; "),
      ...headers,
    };
    const options = {
      host: this.address,
      port: this.port,
      path: pathname + search,
      method,
      headers: all,
      agent: false,
    };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ ...options, signal: AbortSignal.timeout(120_000) }, resolve)
        .on("error", reject)
        .end(encoded(body));
    });
    for (const cookie of response.headers["set-cookie"] ?? []) {
      const [, name = "", value = ""] = /^([^=]+)=([^;]*)/.exec(cookie) ?? [];
      if (isSecure || !/; *secure/i.test(cookie)) this.#cookies.set(name, value);
    }
    const content = await text(response);
    const {
      statusCode: status = 0,
      headers: { location = "" },
    } = response;
    return { status, location, body: content, json: () => JSON.parse(content) as Json };
  }

  public async statusOf(target: string, call?: Call): Promise<number> {
    return (await this.send(target, call)).status;
  }
}
