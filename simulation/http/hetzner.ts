import { type JsonObject, objectAt } from "../../base/json";
import { HetznerCloud, type Kind } from "../hetzner/cloud";
import type { Labels } from "../hetzner/objects";
import type { Store } from "../store";
import { VendorError } from "../vendorError";
import { type Call, changeRoutes, update } from "./hetzner/changes";
import { isoNamed, listedImages, listedTypes, shown } from "./hetzner/shapes";
import { notSimulated, type Reply, type Request, route, type Routes } from "./request";

export { soldOutSetting } from "./hetzner/shapes";

/** Permissions by token. */
export type HetznerTokens = Readonly<Record<string, "read" | "read and write">>;

/** Hetzner returns at most 50 entries; a smaller limit makes clients follow `next_page`. */
const pageSize = 10;

const filters = ["name", "ip", "type", "status", "architecture"];

/** A page of the objects that have all fields and labels of the query. */
function list({ query }: Call, key: string, all: readonly JsonObject[]): JsonObject {
  const terms = query.get("label_selector")?.split(",") ?? [];
  const found = all.filter((object) => {
    const labels = Object.entries(objectAt(object, "labels") as Labels).map((label) =>
      label.join("="),
    );
    const matches = (field: string): boolean =>
      !query.has(field) || query.getAll(field).some((value) => value === object[field]);
    return filters.every(matches) && terms.every((term) => labels.includes(term));
  });
  const page = Number(query.get("page") ?? 1);
  return {
    [key]: found.slice((page - 1) * pageSize, page * pageSize),
    meta: { pagination: { page, next_page: page * pageSize < found.length ? page + 1 : null } },
  };
}

const routesOf = (kind: Kind): Routes<Call> => ({
  [`GET ${kind}s`]: (call) =>
    list(
      call,
      `${kind}s`,
      call.cloud.all(kind).map(({ id }) => shown(call.cloud, kind, id)),
    ),
  [`GET ${kind}s/*`]: ({ cloud }, id) => ({ [kind]: shown(cloud, kind, Number(id)) }),
  [`PUT ${kind}s/*`]: (call, id) => update(call, kind, Number(id)),
  [`DELETE ${kind}s/*`]: ({ cloud }, id) => {
    cloud.delete(kind, Number(id));
  },
});

const kinds: readonly Kind[] = [
  "firewall",
  "image",
  "placement_group",
  "primary_ip",
  "server",
  "ssh_key",
  "volume",
];

const routes: Routes<Call> = {
  ...Object.fromEntries(kinds.flatMap((kind) => Object.entries(routesOf(kind)))),
  ...changeRoutes,
  "GET images": (call) => list(call, "images", listedImages(call.cloud)),
  "GET isos": (call) => list(call, "isos", call.query.getAll("name").map(isoNamed)),
  "GET server_types": (call) => list(call, "server_types", listedTypes(call.cloud.store)),
  "GET pricing": () => ({ pricing: { currency: "EUR" } }),
  "GET actions": ({ query }) => ({
    actions: query.getAll("id").map((id) => ({ id: Number(id), status: "success", error: null })),
  }),
};

/** Other errors have the status 422. */
const errorStatuses: Readonly<Record<string, number>> = {
  unauthorized: 401,
  token_readonly: 401,
  not_found: 404,
  conflict: 409,
  uniqueness_error: 409,
  resource_unavailable: 412,
  locked: 423,
  protected: 423,
  rate_limit_exceeded: 429,
  server_error: 500,
  timeout: 504,
};

function failure(code: string, message = code): Reply {
  const [, name, reason] = /^invalid input in field '(\w+)': (.*)/.exec(message) ?? [];
  const details = name === undefined ? null : { fields: [{ name, messages: [reason] }] };
  return { status: errorStatuses[code] ?? 422, body: { error: { code, message, details } } };
}

/** Answers the requests of the commands and of the provider. Like Hetzner, it checks the token first. */
export function hetznerReply(store: Store, tokens: HetznerTokens, request: Request): Reply {
  const { method, url, authorization, body } = request;
  const rights = tokens[authorization.replace(/^Bearer /, "")];
  if (rights === undefined) return failure("unauthorized");
  if (method !== "GET" && rights === "read") return failure("token_readonly");
  const handler = route(routes, method, url.pathname.replace("/v1/", ""));
  // A provider would take `not_found` for a deleted object.
  if (handler === undefined) return { ...failure("not_simulated"), status: notSimulated };
  try {
    const sent = JSON.parse(body || "{}") as JsonObject;
    const reply = handler({ cloud: new HetznerCloud(store), query: url.searchParams, sent });
    if (reply === undefined) return { status: 204, body: "" };
    return { status: method === "POST" ? 201 : 200, body: reply };
  } catch (error) {
    if (!(error instanceof VendorError)) throw error;
    return failure(error.code ?? "server_error", error.message);
  }
}
