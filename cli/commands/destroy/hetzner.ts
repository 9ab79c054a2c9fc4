import { z } from "zod";
import { type Hetzner, volumeServer } from "../../stack/vendors/hetzner";

const named = z.object({ id: z.number(), name: z.string() });
const protection = z.object({ delete: z.boolean() });

const serverSchema = named.extend({ protection });
const addressSchema = named.extend({
  ip: z.string(),
  type: z.string().default("ipv4"),
  assignee_id: z.number().nullable(),
  auto_delete: z.boolean(),
  protection,
});
const volumeSchema = named.extend({ size: z.number(), protection }).and(volumeServer);
const snapshotSchema = z.object({
  id: z.number(),
  description: z.string(),
  image_size: z.number().nullable(),
});

export type Server = z.infer<typeof serverSchema>;
export type HetznerAddress = z.infer<typeof addressSchema>;
export type Volume = z.infer<typeof volumeSchema>;

/** The objects of a project that have a price, of the kinds that a cluster uses. */
export interface HetznerObjects {
  readonly servers: readonly Server[];
  readonly addresses: readonly HetznerAddress[];
  readonly volumes: readonly Volume[];
  readonly snapshots: readonly z.infer<typeof snapshotSchema>[];
}

/** Why the token cannot delete; undefined if it can. */
export async function hetznerTokenFault(hetzner: Hetzner): Promise<string | undefined> {
  const permissions = await hetzner.permissions();
  return { none: "is invalid", read: "is read-only", "read and write": undefined }[permissions];
}

export async function hetznerObjects(hetzner: Hetzner): Promise<HetznerObjects> {
  const [servers, addresses, volumes, snapshots] = await Promise.all([
    hetzner.list("servers", serverSchema),
    hetzner.list("primary_ips", addressSchema),
    hetzner.list("volumes", volumeSchema),
    hetzner.list("images", snapshotSchema, "&type=snapshot"),
  ]);
  return { servers, addresses, volumes, snapshots };
}

/** Hetzner locks an object during an action, and detaches a volume after the deletion of its server. */
const accepted = ["conflict", "locked", "not_found"];

/** The provider does not remove a protection before a deletion. */
export const unprotectServer = (hetzner: Hetzner, { id }: Server): Promise<unknown> =>
  hetzner.request("POST", `servers/${id}/actions/change_protection`, {
    body: { delete: false, rebuild: false },
    accepted,
  });

export const unprotectAddress = (hetzner: Hetzner, { id }: HetznerAddress): Promise<unknown> =>
  hetzner.request("POST", `primary_ips/${id}/actions/change_protection`, {
    body: { delete: false },
    accepted,
  });

export const keepAddress = (hetzner: Hetzner, { id }: HetznerAddress): Promise<unknown> =>
  hetzner.request("PUT", `primary_ips/${id}`, { body: { auto_delete: false }, accepted });

export const deleteVolume = (hetzner: Hetzner, { id }: Volume): Promise<unknown> =>
  hetzner.request("DELETE", `volumes/${id}`, { accepted });
