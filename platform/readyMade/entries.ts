import { attic } from "./attic";
import { bazarr } from "./bazarr";
import { bazelRemote } from "./bazelRemote";
import { element } from "./element";
import type { ReadyMade } from "./entry";
import { firecrawl } from "./firecrawl";
import { gitea } from "./gitea";
import { gitlab } from "./gitlab";
import { guacamole } from "./guacamole";
import { homeAssistant } from "./homeAssistant";
import { immich } from "./immich";
import { inventree } from "./inventree";
import { jellyfin } from "./jellyfin";
import { liteLlm } from "./liteLlm";
import { mcpo } from "./mcpo";
import { mediaManager } from "./mediaManager";
import { nextcloud } from "./nextcloud";
import { nut } from "./nut";
import { openWebUi } from "./openWebUi";
import { paperless } from "./paperless";
import { prowlarr } from "./prowlarr";
import { qbittorrent } from "./qbittorrent";
import { radarr } from "./radarr";
import { registry } from "./registry";
import { searxng } from "./searxng";
import { seerr } from "./seerr";
import { sonarr } from "./sonarr";
import { synapse } from "./synapse";
import { syncthing } from "./syncthing";
import { vaultwarden } from "./vaultwarden";
import { website } from "./website";

/** The ready-made applications, by the name that `use` accepts. */
export const readyMadeEntries = {
  attic,
  bazarr,
  "bazel-remote": bazelRemote,
  element,
  firecrawl,
  gitea,
  gitlab,
  guacamole,
  "home-assistant": homeAssistant,
  immich,
  inventree,
  jellyfin,
  litellm: liteLlm,
  mcpo,
  mediamanager: mediaManager,
  nextcloud,
  nut,
  "open-webui": openWebUi,
  paperless,
  prowlarr,
  qbittorrent,
  radarr,
  registry,
  searxng,
  seerr,
  sonarr,
  synapse,
  syncthing,
  vaultwarden,
  website,
} as const satisfies Readonly<Record<string, ReadyMade>>;

export type ReadyMadeName = keyof typeof readyMadeEntries;
