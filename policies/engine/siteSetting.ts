import type { Threshold } from "./rule";

/** A setting that names a site. `topologySettings.ts` derives its value from the stack file. */
export const siteSetting = (description: string, standard: "vps" | "home" = "vps") =>
  ({
    type: "string",
    enum: ["vps", "home"] as string[],
    default: standard,
    description: `${description} It follows \`hybrid:nodes\`.`,
  }) as const satisfies Threshold;

export const coreSetting = siteSetting("The core site, which has the majority of etcd.");
export const entrySetting = siteSetting("The site at which traffic enters the cluster.");

/** The value of a `siteCountSetting` that accepts every number. */
export const anyCount = -1;

/** A setting with an exact number for one site. */
export const siteCountSetting = (description: string) =>
  ({ type: "integer", minimum: anyCount, default: anyCount, description }) as const;

export const fitsCount = (count: number, setting: number): boolean =>
  setting === anyCount || setting === count;

export const otherSite = (site: string): "vps" | "home" => (site === "vps" ? "home" : "vps");

/** A site in messages. */
export const atSite = (site: string): string => (site === "vps" ? "on VPS" : "at home");
