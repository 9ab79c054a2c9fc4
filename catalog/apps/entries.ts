import type { ReadyMade } from "./entry";
import { gitea } from "./gitea";
import { jellyfin } from "./jellyfin";
import { registry } from "./registry";
import { website } from "./website";

/** The ready-made applications, by the name that `use` accepts. */
export const readyMadeEntries = {
  gitea,
  jellyfin,
  registry,
  website,
} as const satisfies Readonly<Record<string, ReadyMade>>;

export type ReadyMadeName = keyof typeof readyMadeEntries;
