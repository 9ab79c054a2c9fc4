import type { readyMadeEntries } from "./entries";

/** Estimates of the unpacked images of the larger ready-made applications, in GiB. No registry states these sizes. */
export const imageGiB: Readonly<Partial<Record<keyof typeof readyMadeEntries, number>>> = {
  firecrawl: 4,
  gitlab: 4,
  guacamole: 1,
  "home-assistant": 2,
  immich: 3,
  inventree: 1,
  jellyfin: 1.5,
  litellm: 2,
  nextcloud: 1.5,
  "open-webui": 4.5,
  paperless: 1.5,
  seerr: 1,
};

/** For each other application. */
export const usualImageGiB = 0.3;

/** The images of the platform on one node, and the logs. */
export const platformGiB = 5;
