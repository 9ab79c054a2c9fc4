import { type Json, textAt, valueAt } from "../../../base/json";

/* How Talos lays out the volumes of a machine config on a disk. */

/** A volume of the machine configuration that is a partition of the system disk. */
export interface Volume {
  readonly label: string;
  readonly minSize: string;
  /** Such as `20GiB`, `-20GiB` or `50%`. */
  readonly maxSize: string;
  readonly grows: boolean;
  readonly isEncrypted: boolean;
}

export interface Partition {
  readonly label: string;
  readonly startMiB: number;
  readonly sizeMiB: number;
  readonly isEncrypted: boolean;
}

/** The partitions behind those of the disk image, in their order. */
export interface Disk {
  readonly partitions: readonly Partition[];
  /** Why volumes are not mounted, by label. */
  readonly errors: Readonly<Record<string, string>>;
}

/** GPT, EFI, BIOS, BOOT and META of a disk image. STATE takes the place of the unused boot loader. */
const imageMiB = 1 + 2_101 + 1 + 2_000 + 1;

/** Talos resolves a negative or relative size against the largest gap, not against the disk. */
function resolve(size: string, gapMiB: number): number {
  const [, sign, digits, unit = "", binary] = /^(-?)([\d.]+) ?([%KMGT]?)(i?)/i.exec(size) ?? [];
  const bytes = (binary ? 1_024 : 1_000) ** ["", "K", "M", "G", "T"].indexOf(unit.toUpperCase());
  const amount = Math.floor(Number(digits) * (unit === "%" ? gapMiB / 100 : bytes / 2 ** 20));
  return sign ? gapMiB - amount : amount;
}

const endOf = ({ startMiB, sizeMiB }: Partition): number => startMiB + sizeMiB;

/** The partition of a volume after a boot, or Talos' error. */
function provision(
  { label, minSize, maxSize, grows, isEncrypted }: Volume,
  partitions: readonly Partition[],
  diskMiB: number,
  firstMiB: number,
): Partition | string {
  const gaps = [firstMiB, ...partitions.map(endOf)]
    .map((startMiB, index) => ({
      startMiB,
      sizeMiB: (partitions[index]?.startMiB ?? diskMiB - 1) - startMiB,
    }))
    .sort((left, right) => left.sizeMiB - right.sizeMiB);
  const existing = partitions.find((partition) => partition.label === label);
  if (existing !== undefined) {
    if (existing.isEncrypted !== isEncrypted) {
      return `block dev type mismatch: ${isEncrypted ? "xfs != luks" : "luks != xfs"}`;
    }
    if (!grows) return existing;
    const room = gaps.find(({ startMiB }) => startMiB === endOf(existing))?.sizeMiB ?? 0;
    const limit = Math.max(existing.sizeMiB, resolve(maxSize.replace("-", ""), Infinity));
    return { ...existing, sizeMiB: Math.min(limit, existing.sizeMiB + room) };
  }
  const largest = gaps.at(-1)?.sizeMiB ?? 0;
  const sizeMiB = Math.min(largest, resolve(maxSize, largest));
  if (sizeMiB < 0) return "partition size cannot be negative";
  const gap = gaps.find((free) => free.sizeMiB >= sizeMiB);
  if (gap === undefined || largest < resolve(minSize, largest)) return "not enough space";
  return { label, startMiB: gap.startMiB, sizeMiB, isEncrypted };
}

/** Creates, grows and opens the volumes in their order. */
export const mountVolumes = (
  volumes: readonly Volume[],
  existing: readonly Partition[],
  diskMiB: number,
  firstMiB = imageMiB,
): Disk =>
  volumes.reduce<Disk>(
    ({ partitions, errors }, volume) => {
      const result = provision(volume, partitions, diskMiB, firstMiB);
      if (typeof result === "string") {
        return { partitions, errors: { ...errors, [volume.label]: result } };
      }
      const all = [...partitions.filter(({ label }) => label !== volume.label), result];
      return { partitions: all.sort((left, right) => left.startMiB - right.startMiB), errors };
    },
    { partitions: existing, errors: {} },
  );

/** On the system disk, EPHEMERAL precedes the user volumes, of which the smallest is first. */
export function volumesOf(
  documents: readonly Json[],
): Readonly<Record<"volumes" | "dataVolumes", readonly (Volume & { readonly match: string })[]>> {
  const volume = (label: string, document: Json | undefined): Volume => ({
    label,
    minSize:
      textAt(document, "provisioning", "minSize") || (label === "EPHEMERAL" ? "2GiB" : "100MiB"),
    maxSize: textAt(document, "provisioning", "maxSize") || "100%",
    grows: (valueAt(document, "provisioning", "grow") ?? label === "EPHEMERAL") === true,
    isEncrypted: valueAt(document, "encryption") !== undefined,
  });
  const all = (kind: string): readonly Json[] =>
    documents.filter((document) => textAt(document, "kind") === kind);
  const ephemeral = all("VolumeConfig").find(
    (document) => textAt(document, "name") === "EPHEMERAL",
  );
  const ofUser = all("UserVolumeConfig")
    .map((document) => ({
      ...volume(`u-${textAt(document, "name")}`, document),
      match: textAt(document, "provisioning", "diskSelector", "match"),
    }))
    .toSorted((left, right) => resolve(left.maxSize, 2 ** 40) - resolve(right.maxSize, 2 ** 40));
  return {
    volumes: [
      { ...volume("EPHEMERAL", ephemeral), match: "system_disk" },
      ...ofUser.filter(({ match }) => match === "system_disk"),
    ],
    dataVolumes: ofUser.filter(({ match }) => match !== "system_disk"),
  };
}
