import { haPrivilege, requiredPrivileges } from "../../config/model/nodes/proxmoxPrivileges";
import { setting } from "../settings";
import { type ProxmoxCluster, root } from "./cluster";
import { proxmoxError } from "./home";

/** Setting with the privileges on `/` of the owner's accounts, as `readonly string[]`. */
export const ownerPrivilegesSetting = "proxmox.ownerPrivileges";

/** Privileges of the owner's role with `sites.home.proxmox.ha`. */
export const ownerPrivilegesWithHa: readonly string[] = [...requiredPrivileges, haPrivilege];

/** The caller's privileges at a path, including inherited ones. */
export function privilegesAt(cluster: ProxmoxCluster, path: string): readonly string[] {
  const [user = ""] = cluster.caller.account.split("!", 1);
  if (cluster.objects("user").get(user) === undefined) {
    return setting(cluster.store, ownerPrivilegesSetting, requiredPrivileges);
  }
  return cluster
    .all("acl")
    .filter((entry) => entry.holder === user && `${path}/`.startsWith(`${entry.path}/`))
    .flatMap(({ roleId }) => cluster.objects("role").get(roleId)?.privileges ?? []);
}

export const hasPrivilege = (cluster: ProxmoxCluster, path: string, privilege: string): boolean =>
  cluster.caller.account === root.account || privilegesAt(cluster, path).includes(privilege);

/** @throws VendorError with the first missing privilege */
export function checkPrivileges(
  cluster: ProxmoxCluster,
  path: string,
  ...privileges: readonly string[]
): void {
  const missing = privileges.find((privilege) => !hasPrivilege(cluster, path, privilege));
  if (missing !== undefined) {
    throw proxmoxError(403, `Permission check failed (${path}, ${missing})`);
  }
}
