import type { ReadyMade } from "./entry";
import { mediaSiblings } from "./media";
import { servarrLogin, servarrSettings, syncedApplication } from "./servarr";

export const prowlarr: ReadyMade = {
  title: "Prowlarr",
  purpose: "indexers for Radarr and Sonarr",
  repositories: [
    "ghcr.io/home-operations/prowlarr",
    "lscr.io/linuxserver/prowlarr",
    "docker.io/linuxserver/prowlarr",
    "ghcr.io/hotio/prowlarr",
  ],
  ...servarrLogin,
  settings: (facts) => {
    const synced = mediaSiblings(facts, "radarr", "sonarr");
    const lines = synced.map((manager) => syncedApplication(facts.name, manager));
    return {
      image: "ghcr.io/home-operations/prowlarr:2.6.1.5509",
      ...servarrSettings("prowlarr", facts, synced, lines),
      calls: synced.map(({ name }) => name),
      volumes: { "/config": 1 },
      sqlite: ["/config/*.db"],
      memoryMiB: 128,
      memoryLimitMiB: 1024,
    };
  },
};
