import { registry } from "../../../catalog/registry";
import type { AppSettings } from "../../../config/sections/app";

export * from "../../../config/model/apps/readyMade";

/** The registry needs all of its parts, so the owner's settings add to them. */
export const registryParts = (own: Partial<AppSettings>) => ({
  secrets: { ...registry.secrets, ...own.secrets },
  files: { ...registry.files, ...own.files },
  volumes: { ...registry.volumes, ...own.volumes },
  containers: [...registry.containers, ...(own.containers ?? [])],
});
