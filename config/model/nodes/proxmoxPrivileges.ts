/** The privileges of the role that docs/start/getting-started.md#deploy-your-cluster creates. */
export const requiredPrivileges = [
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
] as const;

/** Proxmox requires this for every change of HA. */
export const haPrivilege = "Sys.Console";
