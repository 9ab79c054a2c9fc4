import { proxmoxOf } from "../../../config/sections/absentKeys";
import type { EnabledSection } from "../../plans/feature";
import { clusterMtu } from "../../../config/model/network/mtuChain";
import type { CoreSettings } from "../../../config/sections/settings";
import type { LoginSettings } from "../login/schema";
import type { Device, RemoteAccess } from "./schema";

/* What the server and the devices must agree on. */

/** Purpose and name of the server's derived key. */
export const serverKey = ["remoteAccess", "server"] as const;

const hostAddress = (cidr: string, host: number): string => cidr.replace(/\d+\/\d+$/, String(host));

/** The resolver of the devices, and the address of all applications. */
export const serverAddress = (cidr: string): string => hostAddress(cidr, 1);

export const deviceAddresses = (cidr: string): readonly string[] =>
  Array.from({ length: 253 }, (_, index) => hostAddress(cidr, index + 2));

/** WireGuard adds 60 bytes, and its packets can cross the pod network. 1,280 also fits mobile networks. */
export const tunnelMtu = ({ sites }: CoreSettings): number =>
  Math.min(1_280, clusterMtu(sites).podRouteMtuBytes - 60);

export const loginIn = (enabled: readonly EnabledSection[] = []): LoginSettings | undefined =>
  enabled.find(({ key }) => key === "login")?.own as LoginSettings | undefined;

export function isAdmin({ person, role }: Device, enabled?: readonly EnabledSection[]): boolean {
  if (person === undefined) return role === "admin";
  const login = loginIn(enabled);
  return (
    login?.people.some(
      ({ username, groups = [login.userGroup] }) =>
        username === person && groups.includes(login.adminGroup),
    ) === true
  );
}

/** Undefined unless devices reach Proxmox. */
export function proxmoxApi(
  { proxmox }: RemoteAccess,
  core: CoreSettings,
): { readonly host: string; readonly port: number } | undefined {
  const endpoint = proxmoxOf(core)?.endpoint;
  if (endpoint === undefined || proxmox.length === 0) return undefined;
  const { hostname, port } = new URL(endpoint);
  return { host: hostname, port: Number(port || 443) };
}

/** An annotation of the Deployment with an `Admission` in JSON. */
export const admissionKey = "hybrid.cluster/devices";

/** A device loses its tunnel if one of these values changes. */
export interface Admission {
  readonly port: number;
  readonly keyNumber: number;
  readonly proxmox: readonly string[];
  readonly devices: readonly (Pick<Device, "name" | "address" | "publicKey"> & {
    readonly isAdmin: boolean;
  })[];
}
