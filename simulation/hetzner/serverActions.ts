import { logPower } from "../powerLog";
import { VendorError } from "../vendorError";
import { serverTypeAt } from "./catalogue";
import { type HetznerCloud, invalidInput } from "./cloud";
import type { Server } from "./objects";

/** `Machine.id` of a server. */
export const machineIdOf = ({ id }: Pick<Server, "id">): string => `hcloud/${id}`;

export function logServerPower(
  cloud: HetznerCloud,
  { id, name }: Pick<Server, "id" | "name">,
  power: "off" | "on",
  reason: string,
): void {
  logPower(cloud.store, { machine: machineIdOf({ id }), name, power, reason });
}

/** Runs an action on a server. */
export const runAction = (
  cloud: HetznerCloud,
  id: number,
  operation: string,
  work: (server: Server) => Partial<Server>,
): Server =>
  cloud.request(operation, () => {
    const server = cloud.get("server", id);
    const changed = cloud.change("server", id, work(server));
    if (changed.status !== server.status) {
      logServerPower(cloud, server, changed.status === "running" ? "on" : "off", operation);
    }
    return changed;
  });

export const powerOn = (cloud: HetznerCloud, id: number): Server =>
  runAction(cloud, id, "poweron_server", () => ({ status: "running" }));

export const powerOff = (cloud: HetznerCloud, id: number): Server =>
  runAction(cloud, id, "poweroff_server", () => ({ status: "off" }));

/** Changes the type and the price of a server that is off. A disk that has grown cannot shrink again. */
export const changeServerType = (
  cloud: HetznerCloud,
  id: number,
  serverType: string,
  { keepsDisk }: { readonly keepsDisk: boolean },
): Server =>
  runAction(cloud, id, "change_server_type", ({ location, primaryDiskGiB, status }) => {
    const { diskGiB } = serverTypeAt(serverType, location);
    if (status !== "off") throw new VendorError("server must be powered off", "server_not_stopped");
    if (diskGiB < primaryDiskGiB) {
      throw new VendorError(
        `server type ${serverType} has a disk of ${diskGiB} GB, the server's has ${primaryDiskGiB} GB`,
        "invalid_server_type",
      );
    }
    const orderedAt = new Date().toISOString();
    return { serverType, orderedAt, primaryDiskGiB: keepsDisk ? primaryDiskGiB : diskGiB };
  });

const maxServersPerGroup = 10;

/** @throws VendorError if the group does not exist or is full */
export function checkPlacement(cloud: HetznerCloud, groupId: number): void {
  const { id, type } = cloud.get("placement_group", groupId);
  if (type !== "spread") throw invalidInput("type", "the only type is spread");
  const members = cloud.all("server").filter(({ placementGroupId }) => placementGroupId === id);
  if (members.length < maxServersPerGroup) return;
  throw new VendorError(
    `placement group with ID '${id}' already has ${maxServersPerGroup} servers`,
    "placement_error",
  );
}
