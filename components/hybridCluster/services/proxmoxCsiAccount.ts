import * as proxmox from "@bpg/pulumi-proxmoxve";
import * as pulumi from "@pulumi/pulumi";
import { stringify } from "yaml";
import type { Settings } from "../../../config/sections/settings";
import { homeRegion } from "../../../config/model/nodes/labels";

type Proxmox = Settings["sites"]["home"]["proxmox"];

/** Configuration file of the Proxmox CSI driver. */
export interface ProxmoxCsiConfig {
  readonly clusters: readonly [
    {
      readonly url: string;
      readonly insecure: boolean;
      readonly token_id: string;
      readonly token_secret: string;
      readonly region: string;
    },
  ];
}

function proxmoxCsiConfig(
  { endpoint, insecure }: Pick<Proxmox, "endpoint" | "insecure">,
  token: { readonly id: string; readonly secret: string },
): ProxmoxCsiConfig {
  return {
    clusters: [
      {
        url: new URL("/api2/json", endpoint).href,
        insecure,
        token_id: token.id,
        token_secret: token.secret,
        region: homeRegion,
      },
    ],
  };
}

/** Privileges to create disks and to attach them to VMs. */
const privileges = [
  "Datastore.Allocate",
  "Datastore.AllocateSpace",
  "Datastore.Audit",
  "VM.Audit",
  "VM.Config.Disk",
];

const tokenName = "csi";

export interface ProxmoxCsiAccount {
  /** The driver's configuration file with its token: a secret. */
  readonly config: pulumi.Output<string>;
  /** The permissions of the token. */
  readonly grants: readonly pulumi.Resource[];
}

/**
 * Creates a Proxmox user with an API token for the CSI driver. It can only access the disks of VMs and
 * the datastores of the StorageClasses.
 */
export function proxmoxCsiAccount(
  name: string,
  settings: Pick<Proxmox, "endpoint" | "insecure" | "volumeDatastore" | "moreVolumeDatastores">,
  opts: pulumi.CustomResourceOptions,
): ProxmoxCsiAccount {
  // Role and user keep their ids when the cluster gets another resource name.
  const role = new proxmox.RoleLegacy(
    name,
    { roleId: name, privileges },
    { ...opts, ignoreChanges: ["roleId"] },
  );
  const user = new proxmox.UserLegacy(
    name,
    { userId: `${name}@pve`, enabled: true, comment: "Proxmox CSI; it has no password" },
    { ...opts, ignoreChanges: ["userId"] },
  );
  const grant = (suffix: string, path: string, grantOpts = opts): proxmox.Acl =>
    new proxmox.Acl(
      `${name}-${suffix}`,
      { path, propagate: true, roleId: role.roleId, userId: user.userId },
      grantOpts,
    );
  // The driver must attach existing volumes after their StorageClass was removed. Proxmox deletes the
  // permissions together with the user.
  const grantDatastore = (suffix: string, datastore: string): proxmox.Acl =>
    grant(suffix, `/storage/${datastore}`, { ...opts, retainOnDelete: true });
  const grants = [
    // Proxmox deletes the permissions of a single VM with it, so a replaced node would lose them.
    grant("vms", "/vms"),
    grantDatastore("datastore", settings.volumeDatastore),
    ...Object.entries(settings.moreVolumeDatastores).map(([key, datastore]) =>
      grantDatastore(`datastore-${key}`, datastore),
    ),
  ];
  const token = new proxmox.user.Token(
    name,
    {
      userId: user.userId,
      tokenName,
      // The token has all permissions of its user.
      privilegesSeparation: false,
      comment: "Proxmox CSI",
    },
    // Token names are unique.
    { ...opts, deleteBeforeReplace: true },
  );
  const config = pulumi.all([user.userId, pulumi.secret(token.value)]).apply(([userId, value]) =>
    stringify(
      proxmoxCsiConfig(settings, {
        id: `${userId}!${tokenName}`,
        // The provider returns `user!name=secret`.
        secret: value.slice(value.lastIndexOf("=") + 1),
      }),
    ),
  );
  return { config, grants };
}
