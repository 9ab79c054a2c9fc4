import { bazarr } from "./bazarr";
import type { ReadyMade } from "./entry";
import { firecrawl } from "./firecrawl";
import { gitea } from "./gitea";
import { homeAssistant } from "./homeAssistant";
import { immich } from "./immich";
import { jellyfin } from "./jellyfin";
import { liteLlm } from "./liteLlm";
import { mcpo } from "./mcpo";
import { mediaManager } from "./mediaManager";
import { nut } from "./nut";
import { openWebUi } from "./openWebUi";
import { prowlarr } from "./prowlarr";
import { qbittorrent } from "./qbittorrent";
import { radarr } from "./radarr";
import { registry } from "./registry";
import { searxng } from "./searxng";
import { seerr } from "./seerr";
import { sonarr } from "./sonarr";
import { website } from "./website";

/** The ready-made applications, by the name that `use` accepts. */
export const readyMadeEntries = {
  bazarr,
  firecrawl,
  gitea,
  "home-assistant": homeAssistant,
  immich,
  jellyfin,
  litellm: liteLlm,
  mcpo,
  mediamanager: mediaManager,
  nut,
  "open-webui": openWebUi,
  prowlarr,
  qbittorrent,
  radarr,
  registry,
  searxng,
  seerr,
  sonarr,
  website,
} as const satisfies Readonly<Record<string, ReadyMade>>;

export type ReadyMadeName = keyof typeof readyMadeEntries;
