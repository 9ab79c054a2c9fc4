import { isList, type Json, type JsonObject, objectsAt, textAt, valueAt } from "../../config/json";
import { hetznerLocation } from "../../config/nodeSchema";
import { hetznerPrices } from "../../config/prices/hetzner";
import { serverPrice } from "../../config/prices/lookup";
import { regionOf } from "../../config/prices/regions";
import { type ServerType, serverTypes } from "../../config/serverTypes";
import { HetznerCloud } from "../hetzner/cloud";
import { setFirewallRules } from "../hetzner/firewalls";
import type { FirewallRule, Image, Named, PrimaryIp, Volume } from "../hetzner/objects";
import { protectPrimaryIp } from "../hetzner/primaryIps";
import { deleteServer, protectServer } from "../hetzner/servers";
import { setting } from "../settings";
import type { Store } from "../store";
import { VendorError } from "../vendorError";
import type { Reply, Request } from "./request";

/** Permissions by token. */
export type HetznerTokens = Readonly<Record<string, "read" | "read and write">>;

/** Setting with the offers that are sold out, such as `["cx33 in fsn1"]`. */
export const soldOutSetting = "hetzner.soldOut";

/** Monthly price for each core of a type that the price table lacks. */
const eurosPerCore = 15;

const failure = (status: number, code: string): Reply => ({
  status,
  body: { error: { code, message: code, details: null } },
});

/** Talos images of the program do not run on it. */
const armType: ServerType = { cores: 4, memoryGiB: 8, diskGiB: 80, soldIn: ["eu"] };

function listedTypes(store: Store): readonly object[] {
  const soldOut = setting<readonly string[]>(store, soldOutSetting, []);
  return Object.entries<ServerType>({ cax21: armType, ...serverTypes }).map(([name, type]) => {
    const locations = hetznerLocation.options.filter((location) =>
      type.soldIn.some((region) => region === regionOf(location)),
    );
    const euros = (location: string): number =>
      serverPrice(hetznerPrices, { serverType: name, location })?.euros ??
      type.cores * eurosPerCore;
    return {
      name,
      cores: type.cores,
      memory: type.memoryGiB,
      disk: type.diskGiB,
      architecture: type === armType ? "arm" : "x86",
      prices: locations.map((location) => ({
        location,
        price_monthly: { net: euros(location).toFixed(10) },
      })),
      locations: locations.map((location) => ({
        name: location,
        available: !soldOut.includes(`${name} in ${location}`),
        deprecation: null,
      })),
    };
  });
}

/** Hetzner returns at most 50 entries; a smaller limit makes clients follow `next_page`. */
const pageSize = 10;

function page(url: URL, key: string, all: readonly object[]): Reply {
  const number = Number(url.searchParams.get("page") ?? 1);
  const next = number * pageSize < all.length ? number + 1 : null;
  const entries = all.slice((number - 1) * pageSize, number * pageSize);
  return { status: 200, body: { [key]: entries, meta: { pagination: { next_page: next } } } };
}

/** The objects with the name and all labels of the query. */
function list(url: URL, all: readonly Named[]): Reply {
  const { searchParams: query, pathname } = url;
  const terms = query.get("label_selector")?.split(",") ?? [];
  const found = all.filter(({ name, labels }) => {
    const own = Object.entries(labels).map((label) => label.join("="));
    return (query.get("name") ?? name) === name && terms.every((term) => own.includes(term));
  });
  return page(url, pathname.replace("/v1/", ""), found);
}

const errorStatuses: Readonly<Record<string, number>> = {
  not_found: 404,
  conflict: 409,
  locked: 423,
  protected: 423,
  resource_in_use: 409,
};

const asPrimaryIp = (address: PrimaryIp): Named & JsonObject => ({
  ...address,
  auto_delete: address.autoDelete,
  assignee_id: address.assigneeId,
});

const asVolume = (volume: Volume): object => ({
  protection: { delete: false },
  ...volume,
  location: { name: volume.location },
  size: volume.sizeGb,
  server: volume.serverId,
});

const asImage = (image: Image): Named & JsonObject => ({
  ...image,
  description: image.name,
  image_size: image.sizeGb,
});

const asRule = ({ sourceIps, destinationIps, ...rule }: FirewallRule): object => ({
  ...rule,
  source_ips: sourceIps,
  destination_ips: destinationIps,
});

const textsIn = (value: Json | undefined): readonly string[] =>
  isList(value) ? value.map(String) : [];

const ruleOf = (sent: JsonObject): FirewallRule => ({
  direction: textAt(sent, "direction") as FirewallRule["direction"],
  protocol: textAt(sent, "protocol") as FirewallRule["protocol"],
  port: textAt(sent, "port") || null,
  sourceIps: textsIn(sent["source_ips"]),
  destinationIps: textsIn(sent["destination_ips"]),
  description: textAt(sent, "description") || null,
});

/** Answers a request for one object. @throws VendorError */
function objectReply(cloud: HetznerCloud, { method, url, body }: Request, id: number): Reply {
  const sent = (): Json => JSON.parse(body) as Json;
  switch (`${method} ${url.pathname.replace(`/${id}`, "/<id>")}`) {
    case "GET /v1/servers/<id>":
      return { status: 200, body: { server: cloud.get("server", id) } };
    case "DELETE /v1/servers/<id>":
      deleteServer(cloud, id);
      return { status: 200, body: { action: { command: "delete_server", status: "running" } } };
    case "POST /v1/servers/<id>/actions/change_protection":
      protectServer(cloud, id, {
        delete: valueAt(sent(), "delete") === true,
        rebuild: valueAt(sent(), "rebuild") === true,
      });
      return { status: 201, body: { action: { command: "change_protection", status: "success" } } };
    case "GET /v1/primary_ips/<id>":
      return { status: 200, body: { primary_ip: asPrimaryIp(cloud.get("primary_ip", id)) } };
    case "PUT /v1/primary_ips/<id>": {
      const autoDelete = valueAt(sent(), "auto_delete");
      const changes = typeof autoDelete === "boolean" ? { autoDelete } : {};
      const address = cloud.change("primary_ip", id, changes);
      return { status: 200, body: { primary_ip: asPrimaryIp(address) } };
    }
    case "POST /v1/primary_ips/<id>/actions/change_protection":
      protectPrimaryIp(cloud, id, valueAt(sent(), "delete") === true);
      return { status: 201, body: { action: { command: "change_protection", status: "success" } } };
    case "GET /v1/firewalls/<id>": {
      const firewall = cloud.get("firewall", id);
      return {
        status: 200,
        body: { firewall: { ...firewall, rules: firewall.rules.map(asRule) } },
      };
    }
    case "POST /v1/firewalls/<id>/actions/set_rules":
      setFirewallRules(cloud, id, objectsAt(sent(), "rules").map(ruleOf));
      return {
        status: 201,
        body: { actions: [{ command: "set_firewall_rules", status: "success" }] },
      };
    case "DELETE /v1/volumes/<id>":
      cloud.delete("volume", id);
      return { status: 204, body: "" };
    case "DELETE /v1/ssh_keys/<id>":
      cloud.delete("ssh_key", id);
      return { status: 204, body: "" };
    default:
      return failure(404, "not_found");
  }
}

function withErrors(reply: () => Reply): Reply {
  try {
    return reply();
  } catch (error) {
    if (!(error instanceof VendorError)) throw error;
    const { code = "server_error" } = error;
    return failure(errorStatuses[code] ?? 500, code);
  }
}

/** Answers the requests of the commands. Like Hetzner, it checks the token first. */
export function hetznerReply(store: Store, tokens: HetznerTokens, request: Request): Reply {
  const { method, url, authorization } = request;
  const rights = tokens[authorization.replace(/^Bearer /, "")];
  if (rights === undefined) return failure(401, "unauthorized");
  if (method !== "GET" && rights === "read") return failure(403, "token_readonly");
  const cloud = new HetznerCloud(store);
  const [, id] = /^\/v1\/\w+\/(\d+)/.exec(url.pathname) ?? [];
  if (id !== undefined) return withErrors(() => objectReply(cloud, request, Number(id)));
  switch (`${method} ${url.pathname}`) {
    case "GET /v1/servers":
      return list(url, cloud.all("server"));
    case "GET /v1/firewalls":
      return list(url, cloud.all("firewall"));
    case "GET /v1/images":
      return list(url, cloud.all("image").map(asImage));
    case "GET /v1/placement_groups":
      return list(url, cloud.all("placement_group"));
    case "GET /v1/primary_ips":
      return list(url, cloud.all("primary_ip").map(asPrimaryIp));
    case "GET /v1/ssh_keys":
      return list(url, cloud.all("ssh_key"));
    case "GET /v1/volumes":
      return page(url, "volumes", cloud.all("volume").map(asVolume));
    case "GET /v1/server_types":
      return page(url, "server_types", listedTypes(store));
    case "GET /v1/pricing":
      return { status: 200, body: { pricing: { currency: "EUR" } } };
    default:
      return failure(404, "not_found");
  }
}
