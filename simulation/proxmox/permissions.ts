import { setting } from "../settings";
import { type ProxmoxCluster, root } from "./cluster";
import { proxmoxError } from "./home";

/** Setting with the privileges on `/` of the owner's accounts, as `readonly string[]`. */
export const ownerPrivilegesSetting = "proxmox.ownerPrivileges";

/** Privileges of the role in docs/start/production.md. */
export const ownerPrivileges: readonly string[] = [
  "VM.Allocate",
  "VM.Audit",
  "VM.Config.CDROM",
  "VM.Config.CPU",
  "VM.Config.Cloudinit",
  "VM.Config.Disk",
  "VM.Config.HWType",
  "VM.Config.Memory",
  "VM.Config.Network",
  "VM.Config.Options",
  "VM.GuestAgent.Audit",
  "VM.PowerMgmt",
  "Datastore.Allocate",
  "Datastore.AllocateSpace",
  "Datastore.AllocateTemplate",
  "Datastore.Audit",
  "Mapping.Audit",
  "Mapping.Modify",
  "Mapping.Use",
  "SDN.Use",
  "Sys.Audit",
  "Sys.Modify",
  "Permissions.Modify",
  "User.Modify",
  "Realm.AllocateUser",
];

/** Privileges of that role with `sites.home.proxmox.ha`. */
export const ownerPrivilegesWithHa: readonly string[] = [...ownerPrivileges, "Sys.Console"];

/** The caller's privileges at a path, including inherited ones. */
export function privilegesAt(cluster: ProxmoxCluster, path: string): readonly string[] {
  const [user = ""] = cluster.caller.account.split("!", 1);
  if (cluster.objects("user").get(user) === undefined) {
    return setting(cluster.store, ownerPrivilegesSetting, ownerPrivileges);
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
