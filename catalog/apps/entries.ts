import { bazarr } from "./bazarr";
import type { ReadyMade } from "./entry";
import { gitea } from "./gitea";
import { jellyfin } from "./jellyfin";
import { mediaManager } from "./mediaManager";
import { prowlarr } from "./prowlarr";
import { qbittorrent } from "./qbittorrent";
import { radarr } from "./radarr";
import { registry } from "./registry";
import { seerr } from "./seerr";
import { sonarr } from "./sonarr";
import { website } from "./website";

/** The ready-made applications, by the name that `use` accepts. */
export const readyMadeEntries = {
  bazarr,
  gitea,
  jellyfin,
  mediamanager: mediaManager,
  prowlarr,
  qbittorrent,
  radarr,
  registry,
  seerr,
  sonarr,
  website,
} as const satisfies Readonly<Record<string, ReadyMade>>;

export type ReadyMadeName = keyof typeof readyMadeEntries;
