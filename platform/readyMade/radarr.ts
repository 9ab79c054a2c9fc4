import type { ReadyMade } from "./entry";
import { mediaDirectories } from "./media";
import { librarySettings, servarrLogin } from "./servarr";

export const radarr: ReadyMade = {
  title: "Radarr",
  purpose: "finds and files films",
  repositories: [
    "ghcr.io/home-operations/radarr",
    "lscr.io/linuxserver/radarr",
    "docker.io/linuxserver/radarr",
    "ghcr.io/hotio/radarr",
  ],
  ...servarrLogin,
  settings: (facts) => ({
    image: "ghcr.io/home-operations/radarr:6.4.1.10545",
    ...librarySettings("radarr", facts, mediaDirectories.movies),
  }),
};
