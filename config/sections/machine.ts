import { z } from "zod";
import { extension } from "./values/formats";
import { spelt, texts } from "./values/spellings";

const mac = spelt(
  z.string().regex(/^[0-9a-f]{2}(:[0-9a-f]{2}){5}$/, "a MAC address such as '02:00:00:00:00:01'"),
  texts(/^[\dA-Fa-f]{2}([:-][\dA-Fa-f]{2}){5}$/, (text) => text.toLowerCase().replaceAll("-", ":")),
);

/** Talos reads `*` as a pattern, which could match another disk. */
export const diskIdentifier = z
  .string()
  .regex(/^[ -)+-~]{1,255}$/, "the whole value that 'hybrid node add' prints, without '*'");

const code = (of: string): z.ZodString =>
  z
    .string()
    .regex(
      /^[0-9a-f]{4}(-[0-9a-f]{4}){2}$/,
      `the code that 'hybrid node add' prints for this ${of}`,
    );

const disk = z.strictObject({
  wwid: diskIdentifier.optional().describe("World-wide id of the disk. Set this or `serial`."),
  serial: diskIdentifier.optional().describe("Serial number of a disk that has no `wwid`."),
  sizeGiB: z.int().min(1).max(1_048_576).describe("Size of the disk, rounded down."),
  erase: code("disk")
    .optional()
    .describe(
      "Your consent to erase the data on this disk: a code of the disk and its partitions. It is void when they change.",
    ),
});

/** An existing x86-64 machine. */
export const machineSchema = z.strictObject({
  mac: mac.describe("MAC address of the link that has `address`."),
  disk: disk.describe("The disk on which Talos is installed."),
  dataDisk: disk
    .optional()
    .describe(
      "A second disk with the volumes of applications. For a new machine, make a further disk a share instead.",
    ),
  volumesGiB: z
    .int()
    .min(2)
    .max(1_048_576)
    .optional()
    .describe(
      "Size of the partition for the StorageClass `machine-volumes`. Default: all of `dataDisk`; without it, no volumes.",
    ),
  mainboard: code("mainboard")
    .optional()
    .describe(
      "A digest of the mainboard's UUID. With `diskEncryption`, no other mainboard opens the disks.",
    ),
  kexec: z
    .boolean()
    .optional()
    .describe(
      "With `false`, each reboot goes through the firmware, as after a power failure. Default: Talos skips the firmware.",
    ),
  extensions: z
    .array(extension)
    .default([])
    .describe("Talos system extensions of this machine, in addition to `sites.home.extensions`."),
});

export type MachineSettings = z.infer<typeof machineSchema>;
export type DiskSettings = MachineSettings["disk"];

/** How a disk is selected: by one of the two keys. */
export const diskSelector = ({
  wwid,
  serial = "",
}: Pick<DiskSettings, "wwid" | "serial">): readonly ["wwid" | "serial", string] =>
  wwid === undefined ? ["serial", serial] : ["wwid", wwid];

/** `wwid eui.0001`, for messages and comparisons. */
export const diskName = (selected: Pick<DiskSettings, "wwid" | "serial">): string =>
  diskSelector(selected).join(" ");
