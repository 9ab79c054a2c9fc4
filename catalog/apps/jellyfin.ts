import { jellyfinSetup } from "../jellyfinSetup";
import type { ReadyMade } from "./entry";

export const jellyfin: ReadyMade = {
  title: "Jellyfin",
  purpose: "media server",
  repositories: [
    "ghcr.io/jellyfin/jellyfin",
    "docker.io/jellyfin/jellyfin",
    "lscr.io/linuxserver/jellyfin",
  ],
  volumesAreReplaced: true,
  settings: ({ files, gatewayNetworks }) => ({
    image: "ghcr.io/jellyfin/jellyfin:10.11.11",
    site: "home",
    port: 8096,
    volumes: { "/config": 20, "/cache": 20 },
    skipBackup: ["/cache"],
    user: 1000,
    memoryMiB: 1024,
    memoryLimitMiB: 8192,
    health: "/health",
    ...(!files.some((path) => path.endsWith("/network.xml")) && {
      setupScript: jellyfinSetup(gatewayNetworks),
    }),
  }),
};
