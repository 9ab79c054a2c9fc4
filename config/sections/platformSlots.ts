import { z } from "zod";
import type { BucketSettings } from "./bucket";

/* The sections that the platform defines, and that the cluster reads too: its firewall, its DNS, its machines. */

/** The platform adds the type of each of its schemas, by the key of the section. */
// oxlint-disable-next-line typescript/no-empty-object-type
export interface PlatformSchemas {}

/** The platform's schema of a section. Without the platform, one of the keys that the core reads. */
type Slot<Key extends string, Read> =
  PlatformSchemas extends Record<Key, infer Schema> ? Schema : z.ZodType<Read>;

interface ImageUser {
  readonly image?: string | undefined;
}

/** What the core reads of an entry of `apps`. */
interface ReadApp extends ImageUser {
  readonly name: string;
  readonly use?: string | undefined;
  readonly access?: "home" | "public" | undefined;
  readonly hostname?: string | string[] | undefined;
  readonly ports?: readonly ReadPort[] | undefined;
  readonly containers?: readonly ImageUser[] | undefined;
  readonly setup?: readonly ImageUser[] | undefined;
}

interface ReadPort {
  readonly port: number;
  readonly to?: number | undefined;
  readonly protocol?: "tcp" | "udp" | undefined;
  readonly publish?: boolean | number | undefined;
}

interface ReadRelay {
  readonly host: string;
  readonly username?: string | undefined;
}

/** The schemas in a cluster without the platform, which accept no value. */
export const platformSlots = {
  apps: z.array(z.never()).default([]) as unknown as Slot<"apps", ReadApp[]>,
  appBackups: z.never().optional() as unknown as Slot<"appBackups", BucketSettings | undefined>,
  smtp: z.never().optional() as unknown as Slot<"smtp", ReadRelay | undefined>,
};
