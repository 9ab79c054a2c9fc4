import type { ReadyMade } from "./entry";

/** An owner's image has its pages in /public. */
export const website: ReadyMade = {
  title: "Static Web Server",
  purpose: "static pages",
  repositories: [
    "ghcr.io/static-web-server/static-web-server",
    "docker.io/joseluisq/static-web-server",
  ],
  limits: () => ({ port: "SERVER_PORT" }),
  settings: () => ({
    image: "ghcr.io/static-web-server/static-web-server:2.44.1",
    site: "vps",
    port: 8080,
    env: {
      SERVER_ROOT: "/public",
      SERVER_PORT: "8080",
      SERVER_HEALTH: "true",
      // By default, browsers keep pages for a day, and styles, scripts and images for a year.
      SERVER_CACHE_CONTROL_HEADERS: "false",
    },
    user: 1000,
    memoryMiB: 16,
    memoryLimitMiB: 64,
    health: "/health",
  }),
};
