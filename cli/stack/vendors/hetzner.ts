import { z } from "zod";
import { isRecord } from "../../../config/values";
import type { CheckContext } from "../checkContext";
import { UnavailableError } from "../../base/unavailableError";
import { type HttpResponse, jsonBody, sendRequest } from "../../base/http/request";

/** The official tools of Hetzner use the same variable. */
export const hetznerEndpoint = (env = process.env): string =>
  env["HCLOUD_ENDPOINT"] ?? "https://api.hetzner.cloud/v1";

/** What a request needs of a `CheckContext`. */
export type HetznerAccess = Pick<CheckContext, "endpoints"> & { readonly signal?: AbortSignal };

const errorSchema = z.object({ error: z.object({ code: z.string() }) });

/** Error code of a response, such as `unauthorized`; undefined for a successful one. */
function errorCode(address: string, response: HttpResponse): string | undefined {
  if (response.status < 400) return undefined;
  return (
    errorSchema.safeParse(jsonBody(address, response)).data?.error.code ?? `${response.status}`
  );
}

const bearer = (token: string): string => `Bearer ${token}`;

type TokenPermissions = "read and write" | "read" | "none";

/**
 * Permissions of a token, determined without a change: the function sends an empty update for a server ID
 * that cannot exist. Hetzner rejects a read-only token before it looks for the server.
 *
 * @throws UnavailableError if the responses do not show the permissions
 */
export async function tokenPermissions(
  { endpoints, signal }: HetznerAccess,
  token: string,
): Promise<TokenPermissions> {
  const authorization = bearer(token);
  const list = `${endpoints.hetzner}/servers?per_page=1`;
  const readError = errorCode(list, await sendRequest(list, { authorization, signal }));
  if (readError === "unauthorized") return "none";
  const fix = "check https://status.hetzner.com, then run the command again";
  if (readError !== undefined) {
    throw new UnavailableError(`Hetzner rejects the list of servers: ${readError}`, fix);
  }
  const server = `${endpoints.hetzner}/servers/0`;
  const update = { method: "PUT", authorization, body: "{}", signal } as const;
  const writeError = errorCode(server, await sendRequest(server, update));
  if (writeError === "token_readonly") return "read";
  if (writeError === "not_found" || writeError === "invalid_input") return "read and write";
  const message = `Hetzner's response does not show the permissions: ${writeError ?? "HTTP 200"}`;
  throw new UnavailableError(message, fix);
}

/** @param command that shows the same by hand. @throws UnavailableError */
async function get<T>(
  { endpoints, signal }: HetznerAccess,
  token: string,
  path: string,
  schema: z.ZodType<T>,
  [subject, command]: readonly [string, string],
): Promise<T> {
  const address = `${endpoints.hetzner}/${path}`;
  const response = await sendRequest(address, { authorization: bearer(token), signal });
  const code = errorCode(address, response);
  const parsed = schema.safeParse(jsonBody(address, response));
  if (code === undefined && parsed.success) return parsed.data;
  throw new UnavailableError(
    `Hetzner does not list the ${subject}: ${code ?? "unexpected response"}`,
    `HCLOUD_TOKEN=… ${command}`,
  );
}

const metaSchema = z.object({
  meta: z
    .object({ pagination: z.object({ next_page: z.number().nullish() }).optional() })
    .optional(),
});

/** The entries of all pages. @param filter such as `&type=snapshot` */
export async function list<T>(
  access: HetznerAccess,
  token: string,
  key:
    | "firewalls"
    | "images"
    | "placement_groups"
    | "primary_ips"
    | "server_types"
    | "servers"
    | "volumes",
  entry: z.ZodType<T>,
  filter = "",
): Promise<readonly T[]> {
  const schema = z.preprocess(
    (body) => (isRecord(body) ? { meta: body["meta"], entries: body[key] } : body),
    metaSchema.extend({ entries: z.array(entry) }),
  );
  const command = `hcloud ${key.slice(0, -1).replace("_", "-")} list`;
  const entries: T[] = [];
  for (let page: number | null | undefined = 1; page;) {
    const path = `${key}?per_page=50&page=${page}${filter}`;
    const body: z.infer<typeof schema> = await get(access, token, path, schema, [
      key.replace("_", " "),
      command,
    ]);
    entries.push(...body.entries);
    page = body.meta?.pagination?.next_page;
  }
  return entries;
}

const volumeSchema = z.object({
  id: z.number(),
  name: z.string(),
  size: z.number(),
  labels: z.record(z.string(), z.string()).default({}),
});

export type HetznerVolume = z.infer<typeof volumeSchema>;

/** All volumes of the Hetzner project. @throws UnavailableError */
export const hetznerVolumes = (
  access: HetznerAccess,
  token: string,
): Promise<readonly HetznerVolume[]> => list(access, token, "volumes", volumeSchema);

const primaryIpSchema = z.object({
  id: z.number(),
  ip: z.string(),
  auto_delete: z.boolean(),
  protection: z.object({ delete: z.boolean() }),
});

/** All primary IPs of the Hetzner project. @throws UnavailableError */
export const primaryIps = (
  access: HetznerAccess,
  token: string,
): Promise<readonly z.infer<typeof primaryIpSchema>[]> =>
  list(access, token, "primary_ips", primaryIpSchema);

const serverTypeSchema = z.object({
  name: z.string(),
  prices: z.array(
    z.object({ location: z.string(), price_monthly: z.object({ net: z.coerce.number() }) }),
  ),
  locations: z.array(
    z.object({
      name: z.string(),
      available: z.boolean().default(true),
      deprecation: z.object({}).nullish(),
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

/** The offers that are neither sold out nor deprecated. @throws UnavailableError */
export async function serverOffers(
  access: HetznerAccess,
  token: string,
): Promise<readonly ServerOffer[]> {
  const types = await list(access, token, "server_types", serverTypeSchema);
  const what = ["prices", "hcloud server-type describe cx33"] as const;
  const { currency } = (await get(access, token, "pricing", pricingSchema, what)).pricing;
  return types.flatMap(({ name: type, prices, locations }) =>
    prices
      .filter(({ location }) =>
        locations.some((one) => one.name === location && one.available && !one.deprecation),
      )
      .map(({ location, price_monthly }) => ({
        type,
        location,
        monthly: price_monthly.net,
        currency,
      })),
  );
}
