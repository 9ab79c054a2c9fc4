import type { JsonObject } from "../../../base/json";
import { hetznerLocation } from "../../../config/sections/node";
import { hetznerPrices } from "../../../config/model/cost/hetznerPrices";
import { serverPrice } from "../../../config/model/cost/lookup";
import { regionOf } from "../../../config/model/cost/regions";
import { type ServerType, serverTypes } from "../../../config/sections/values/serverTypes";
import { systemImages } from "../../hetzner/catalogue";
import type { HetznerCloud, Kind, Kinds } from "../../hetzner/cloud";
import { firewallsOf } from "../../hetzner/firewalls";
import type { Server } from "../../hetzner/objects";
import { primaryIpOf } from "../../hetzner/primaryIps";
import { setting } from "../../settings";
import type { Store } from "../../store";

/* The objects of the simulated project, as the API returns them. */

/** Setting with the offers that are sold out, such as `["cx33 in fsn1"]`. */
export const soldOutSetting = "hetzner.soldOut";

/** Monthly price for each core of a type that the price table lacks. */
const eurosPerCore = 15;

/** Talos images of the program do not run on it. */
const armType: ServerType = { cores: 4, memoryGiB: 8, diskGiB: 80, soldIn: ["eu"] };

export function listedTypes(store: Store): readonly JsonObject[] {
  const soldOut = setting<readonly string[]>(store, soldOutSetting, []);
  return Object.entries<ServerType>({ cax21: armType, ...serverTypes }).map(
    ([name, type], index) => {
      const locations = hetznerLocation.options.filter((location) =>
        type.soldIn.some((region) => region === regionOf(location)),
      );
      const euros = (location: string): number =>
        serverPrice(hetznerPrices, { serverType: name, location })?.euros ??
        type.cores * eurosPerCore;
      return {
        id: index + 1,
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
    },
  );
}

const anyImage = { architecture: "x86", status: "available", deprecated: null, labels: {} };

/** Those of Hetzner, and the snapshots of the project. */
export const listedImages = (cloud: HetznerCloud): readonly JsonObject[] => [
  ...systemImages.map((name, index) => ({
    ...anyImage,
    id: index + 1,
    type: "system",
    name,
    description: name,
    image_size: null,
  })),
  ...cloud.all("image").map(({ id }) => shown(cloud, "image", id)),
];

/** Each name is an ISO, because the simulation has no list of them. */
export const isoNamed = (name: string): JsonObject => ({
  name,
  type: "public",
  architecture: "x86",
});

function serverShape(server: Server, cloud: HetznerCloud): JsonObject {
  const { id, placementGroupId: groupId } = server;
  const address = primaryIpOf(cloud, id);
  return {
    status: server.status,
    created: server.orderedAt,
    location: { name: server.location },
    server_type: listedTypes(cloud.store).find(({ name }) => name === server.serverType) ?? null,
    image: listedImages(cloud).find((image) => image["id"] === server.imageId) ?? null,
    iso: server.iso === null ? null : isoNamed(server.iso),
    placement_group: groupId === null ? null : shown(cloud, "placement_group", groupId),
    public_net: {
      ipv4: address === undefined ? null : { id: address.id, ip: address.ip },
      ipv6: null,
      firewalls: firewallsOf(cloud, id).map((firewall) => ({ id: firewall.id, status: "applied" })),
    },
    private_net: [],
    primary_disk_size: server.primaryDiskGiB,
    backup_window: server.hasBackups ? "22-02" : null,
    protection: server.protection,
  };
}

const shapes: { readonly [K in Kind]?: (object: Kinds[K], cloud: HetznerCloud) => JsonObject } = {
  server: serverShape,
  primary_ip: ({ ip, location, autoDelete, assigneeId, protection }) => ({
    type: "ipv4",
    ip,
    location: { name: location },
    auto_delete: autoDelete,
    assignee_id: assigneeId,
    assignee_type: "server",
    protection,
  }),
  firewall: ({ rules, serverIds }) => ({
    rules: rules.map(({ sourceIps, destinationIps, ...rule }) => ({
      ...rule,
      source_ips: sourceIps,
      destination_ips: destinationIps,
    })),
    applied_to: serverIds.map((id) => ({ type: "server", server: { id } })),
  }),
  placement_group: ({ id, type }, cloud) => ({
    type,
    servers: cloud
      .all("server")
      .flatMap((server) => (server.placementGroupId === id ? [server.id] : [])),
  }),
  volume: ({ location, sizeGb, serverId, ...rest }) => ({
    protection: { delete: false },
    ...rest,
    location: { name: location },
    size: sizeGb,
    server: serverId,
    assignee: serverId === null ? null : { type: "server", id: serverId },
  }),
  image: ({ name, labels, created, sizeGb }) => ({
    ...anyImage,
    type: "snapshot",
    name: null,
    description: name,
    labels,
    created,
    image_size: sizeGb,
  }),
};

const shapeOf = <K extends Kind>(cloud: HetznerCloud, kind: K, object: Kinds[K]): JsonObject =>
  shapes[kind]?.(object, cloud) ?? {};

/** @throws VendorError if the object does not exist */
export function shown(cloud: HetznerCloud, kind: Kind, id: number): JsonObject {
  const object = cloud.get(kind, id);
  return { id, name: object.name, labels: object.labels, ...shapeOf(cloud, kind, object) };
}
