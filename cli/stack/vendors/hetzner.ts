import { z } from "zod";
import { type Json, textAt } from "../../../base/json";
import { isRecord } from "../../../base/values";
import { type HttpResponse, jsonBody, sendRequest } from "../../base/http/request";
import { UnavailableError } from "../../base/unavailableError";
import { requireSecret, type SecretSource } from "../secrets";

type Method = "GET" | "POST" | "PUT" | "DELETE";

type Collection =
  | "firewalls"
  | "images"
  | "placement_groups"
  | "primary_ips"
  | "server_types"
  | "servers"
  | "volumes";

const metaSchema = z.object({
  meta: z
    .object({ pagination: z.object({ next_page: z.number().nullish() }).optional() })
    .optional(),
});

const volumeSchema = z.object({
  id: z.number(),
  name: z.string(),
  size: z.number(),
  labels: z.record(z.string(), z.string()).default({}),
});

export type HetznerVolume = z.infer<typeof volumeSchema>;

/** The ID of the server that has a volume. Hetzner removes `server` on 2027-10-27, for `assignee`. */
export const volumeServer = z.union([
  z
    .object({ assignee: z.object({ id: z.number() }).nullable() })
    .transform(({ assignee }) => ({ server: assignee?.id ?? null })),
  z.object({ server: z.number().nullable() }),
]);

const primaryIpSchema = z.object({
  id: z.number(),
  ip: z.string(),
  auto_delete: z.boolean(),
  protection: z.object({ delete: z.boolean() }),
});

const serverTypeSchema = z.object({
  name: z.string(),
  prices: z.array(
    z.object({ location: z.string(), price_monthly: z.object({ net: z.coerce.number() }) }),
  ),
  locations: z.array(
    z.object({
      name: z.string(),
      available: z.boolean().default(true),
      deprecation: z.object({ unavailable_after: z.string().default("") }).nullish(),
    }),
  ),
});

const pricingSchema = z.object({ pricing: z.object({ currency: z.string() }) });

/** A server type that can be ordered in a location. */
export interface ServerOffer {
  readonly type: string;
  readonly location: string;
  /** Net, without backups and address. */
  readonly monthly: number;
  /** That of the account, such as `EUR`. */
  readonly currency: string;
}

/** The only client of the Hetzner Cloud API. Ctrl-C ends its lists, but no single request: a clean-up needs these. */
export class Hetzner {
  public constructor(
    private readonly context: SecretSource & { readonly interruption: AbortSignal },
    private readonly givenToken?: string,
    /** The official tools of Hetzner use the same variable. */
    public readonly endpoint = process.env["HCLOUD_ENDPOINT"] ?? "https://api.hetzner.cloud/v1",
  ) {}

  /** A client with another token than `hybrid:hcloudToken`. */
  public withToken(token: string): Hetzner {
    return new Hetzner(this.context, token, this.endpoint);
  }

  /** @throws UnavailableError if the secret is not set */
  public async token(): Promise<string> {
    return this.givenToken ?? requireSecret(this.context, "hcloudToken");
  }

  /** @returns the response, whatever its status */
  public async send(
    method: Method,
    path: string,
    body?: Json,
    signal?: AbortSignal,
  ): Promise<HttpResponse> {
    return sendRequest(`${this.endpoint}/${path}`, {
      method,
      authorization: `Bearer ${await this.token()}`,
      ...(body !== undefined && { body: JSON.stringify(body) }),
      signal,
    });
  }

  /** @returns the body, and the error code of a failure, such as `unauthorized` */
  async #ask(...request: Parameters<Hetzner["send"]>): Promise<{ reply: Json; code?: string }> {
    const response = await this.send(...request);
    const { status } = response;
    const reply = status === 204 ? null : (jsonBody(this.endpoint, response) as Json);
    return status < 400
      ? { reply }
      : { reply, code: textAt(reply, "error", "code") || `${status}` };
  }

  /** @returns the body @throws Error with Hetzner's error code, unless it is `accepted` */
  public async request(
    method: Method,
    path: string,
    { body, accepted = [] }: { readonly body?: Json; readonly accepted?: readonly string[] } = {},
  ): Promise<Json> {
    const { reply, code } = await this.#ask(method, path, body);
    if (code === undefined || accepted.includes(code)) return reply;
    throw new Error(`Hetzner rejects ${method} /${path.split("?")[0]}: ${code}`);
  }

  /**
   * The permissions of the token, determined without a change: an empty update for a server ID that cannot
   * exist. Hetzner rejects a read-only token before it looks for the server.
   *
   * @throws UnavailableError if the responses do not show the permissions
   */
  public async permissions(): Promise<"read and write" | "read" | "none"> {
    const { interruption } = this.context;
    const read = await this.#ask("GET", "servers?per_page=1", undefined, interruption);
    if (read.code === "unauthorized") return "none";
    const fix = "check https://status.hetzner.com, then run the command again";
    if (read.code !== undefined) {
      throw new UnavailableError(`Hetzner rejects the list of servers: ${read.code}`, fix);
    }
    const { code = "HTTP 200" } = await this.#ask("PUT", "servers/0", {}, interruption);
    if (code === "token_readonly") return "read";
    if (code === "not_found" || code === "invalid_input") return "read and write";
    throw new UnavailableError(`Hetzner's response does not show the permissions: ${code}`, fix);
  }

  /** @param command shows the same by hand @throws UnavailableError */
  async #get<T>(path: string, schema: z.ZodType<T>, subject: string, command: string): Promise<T> {
    const { reply, code } = await this.#ask("GET", path, undefined, this.context.interruption);
    const parsed = schema.safeParse(reply);
    if (code === undefined && parsed.success) return parsed.data;
    throw new UnavailableError(
      `Hetzner does not list the ${subject}: ${code ?? "unexpected response"}`,
      `HCLOUD_TOKEN=… ${command}`,
    );
  }

  /** The entries of all pages. @param filter such as `&type=snapshot` @throws UnavailableError */
  public async list<T>(key: Collection, entry: z.ZodType<T>, filter = ""): Promise<readonly T[]> {
    const schema = z.preprocess(
      (body) => (isRecord(body) ? { meta: body["meta"], entries: body[key] } : body),
      metaSchema.extend({ entries: z.array(entry) }),
    );
    const command = `hcloud ${key.slice(0, -1).replace("_", "-")} list`;
    const entries: T[] = [];
    for (let page: number | null | undefined = 1; page;) {
      const path = `${key}?per_page=50&page=${page}${filter}`;
      const body: z.infer<typeof schema> = await this.#get(
        path,
        schema,
        key.replace("_", " "),
        command,
      );
      entries.push(...body.entries);
      page = body.meta?.pagination?.next_page;
    }
    return entries;
  }

  /** The ID of an object by its name, or of a primary IP by its address. */
  public readonly findId = async (
    key: Collection,
    value: string,
    field: "ip" | "name" = "name",
  ): Promise<number | undefined> => {
    const response = await this.send("GET", `${key}?${field}=${encodeURIComponent(value)}`);
    if (response.status === 200)
      return (jsonBody(this.endpoint, response) as Record<string, { id: number }[]>)[key]?.[0]?.id;
    throw new UnavailableError(
      `${this.endpoint}/${key}: expected a list, got HTTP ${response.status}`,
      "check hybrid:hcloudToken",
    );
  };

  public volumes(): Promise<readonly HetznerVolume[]> {
    return this.list("volumes", volumeSchema);
  }

  public primaryIps(): Promise<readonly z.infer<typeof primaryIpSchema>[]> {
    return this.list("primary_ips", primaryIpSchema);
  }

  /** The offers that are neither sold out nor deprecated. @param now adds the deprecated ones that can still be ordered */
  public async offers(now?: Date): Promise<readonly ServerOffer[]> {
    const types = await this.list("server_types", serverTypeSchema);
    const command = "hcloud server-type describe cx33";
    const { currency } = (await this.#get("pricing", pricingSchema, "prices", command)).pricing;
    return types.flatMap(({ name: type, prices, locations }) =>
      prices
        .filter(({ location }) =>
          locations.some(
            ({ name, available, deprecation }) =>
              name === location &&
              available &&
              (!deprecation ||
                (now !== undefined && now < new Date(deprecation.unavailable_after))),
          ),
        )
        .map(({ location, price_monthly }) => ({
          type,
          location,
          monthly: price_monthly.net,
          currency,
        })),
    );
  }
}
