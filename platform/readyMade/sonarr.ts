import type { ReadyMade } from "./entry";
import { mediaDirectories } from "./media";
import { librarySettings, servarrLogin } from "./servarr";

export const sonarr: ReadyMade = {
  title: "Sonarr",
  purpose: "finds and files series",
  repositories: [
    "ghcr.io/home-operations/sonarr",
    "lscr.io/linuxserver/sonarr",
    "docker.io/linuxserver/sonarr",
    "ghcr.io/hotio/sonarr",
  ],
  ...servarrLogin,
  settings: (facts) => ({
    image: "ghcr.io/home-operations/sonarr:4.0.19.3001",
    ...librarySettings("sonarr", facts, mediaDirectories.series),
  }),
};
