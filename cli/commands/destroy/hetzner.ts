import { z } from "zod";
import { list, tokenPermissions } from "../../stack/vendors/hetzner";
import { type HetznerProject, hetznerRequest } from "../../stack/vendors/hetznerRequest";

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
const volumeSchema = named.extend({ size: z.number(), server: z.number().nullable(), protection });
const snapshotSchema = z.object({
  id: z.number(),
  description: z.string(),
  image_size: z.number().nullable(),
});

export type Server = z.infer<typeof serverSchema>;
export type Address = z.infer<typeof addressSchema>;
export type Volume = z.infer<typeof volumeSchema>;

/** The objects of a project that have a price, of the kinds that a cluster uses. */
export interface HetznerObjects {
  readonly servers: readonly Server[];
  readonly addresses: readonly Address[];
  readonly volumes: readonly Volume[];
  readonly snapshots: readonly z.infer<typeof snapshotSchema>[];
}

const accessTo = ({ endpoint }: HetznerProject, signal: AbortSignal) => ({
  endpoints: { hetzner: endpoint },
  signal,
});

/** Why the token cannot delete; undefined if it can. */
export async function hetznerTokenFault(
  project: HetznerProject,
  signal: AbortSignal,
): Promise<string | undefined> {
  const permissions = await tokenPermissions(accessTo(project, signal), project.token);
  return { none: "is invalid", read: "is read-only", "read and write": undefined }[permissions];
}

export async function hetznerObjects(
  project: HetznerProject,
  signal: AbortSignal,
): Promise<HetznerObjects> {
  const [access, { token }] = [accessTo(project, signal), project];
  const [servers, addresses, volumes, snapshots] = await Promise.all([
    list(access, token, "servers", serverSchema),
    list(access, token, "primary_ips", addressSchema),
    list(access, token, "volumes", volumeSchema),
    list(access, token, "images", snapshotSchema, "&type=snapshot"),
  ]);
  return { servers, addresses, volumes, snapshots };
}

/** Hetzner locks an object during an action, and detaches a volume after the deletion of its server. */
const accepted = ["conflict", "locked", "not_found"];

/** The provider does not remove a protection before a deletion. */
export const unprotectServer = (project: HetznerProject, { id }: Server): Promise<unknown> =>
  hetznerRequest(project, "POST", `servers/${id}/actions/change_protection`, {
    body: { delete: false, rebuild: false },
    accepted,
  });

export const unprotectAddress = (project: HetznerProject, { id }: Address): Promise<unknown> =>
  hetznerRequest(project, "POST", `primary_ips/${id}/actions/change_protection`, {
    body: { delete: false },
    accepted,
  });

export const keepAddress = (project: HetznerProject, { id }: Address): Promise<unknown> =>
  hetznerRequest(project, "PUT", `primary_ips/${id}`, { body: { auto_delete: false }, accepted });

export const deleteVolume = (project: HetznerProject, { id }: Volume): Promise<unknown> =>
  hetznerRequest(project, "DELETE", `volumes/${id}`, { accepted });
