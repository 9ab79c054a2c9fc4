import { z } from "zod";
import { dnsLabel, dnsName, ipv4 } from "./values/formats";

/** A share on a machine lacks this key. Its type has it, because the code of owners reads it. */
const ofExport = <Type extends z.ZodType>(type: Type, description: string): z.ZodDefault<Type> =>
  type.optional().describe(description) as unknown as z.ZodDefault<Type>;

/** A share, behind the storage class `shared`: on an existing machine, or an NFS export. checks/shares.ts demands one of them. */
export const sharedStorageSchema = z.strictObject({
  node: dnsLabel
    .optional()
    .describe("Machine of your own that has the files, in place of `server` and `path`."),
  filesystem: z
    .string()
    .regex(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/, "the UUID of a file system, in lower case")
    .optional()
    .describe(
      "UUID of the ext4 or XFS on a further disk of `node`. `hybrid node add` writes it. Default: a directory beside the node's volumes.",
    ),
  server: ofExport(
    z.union([ipv4, dnsName], "an IPv4 address or a host name"),
    "NFS server at home, such as the Proxmox host. It must offer NFS 4.",
  ),
  path: ofExport(
    z.string().regex(/^\/.*$/, "an absolute path such as '/tank/shared'"),
    "Exported directory.",
  ),
  backup: z
    .boolean()
    .optional()
    .describe(
      "`true` also backs up its media library, and `false` opts out. Default: with `hybrid:backup`, a writable share is backed up without its media library.",
    ),
});

/** Further shares, by their names. */
export const sharesSchema = z.record(
  dnsLabel,
  sharedStorageSchema.extend({
    readOnly: z.boolean().optional().describe("No application can write to it. Default: false."),
  }),
);

export type Share = z.infer<typeof sharesSchema>[string];

/** A share as our code reads it. */
export type AnyShare = Partial<Share> & {
  /** On a machine: its key in `hybrid:shares`. Absent for `hybrid:sharedStorage`. */
  readonly name?: string;
  /** On a machine: only this directory is backed up. */
  readonly directory?: string;
};

/** Has the claims through which whole shares are backed up. */
export const sharesNamespace = "shares";

/** A directory in the share. `.` is the share itself. */
export const sharedDirectory = z
  .string()
  .regex(/^(?!\/)(?!(.*\/)?\.\.(\/|$)).+$/, "a directory in the share, such as 'media/films'");

/** Class of the volumes with several writers. They are static, so it needs no provisioner. */
export const sharedStorageClass = "shared";
