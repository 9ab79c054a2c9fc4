import type { z } from "zod";
import type { sharedStorageSchema } from "../../config/sections/sharedStorage";

export * from "../../config/sections/sharedStorage";

export type SharedStorage = z.infer<typeof sharedStorageSchema>;
