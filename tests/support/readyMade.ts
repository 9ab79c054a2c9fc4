import { readyMadeEntries } from "../../catalog/apps/entries";
import type { EntrySettings } from "../../catalog/apps/entry";
import { factsOf } from "../../config/planning/readyMadeSettings";

/** The settings of each ready-made application: alone, and beside all others in a cluster that has everything. */
export function everyEntrySettings(): readonly EntrySettings[] {
  const apps = Object.keys(readyMadeEntries).map((use) => ({
    use,
    hostname: `${use}.example.org`,
  }));
  const cluster = {
    apps,
    smtp: { host: "smtp.example.net", from: "cluster@example.org" },
    sharedStorage: {},
    inference: { hostname: "llm.example.org" },
  };
  return Object.entries(readyMadeEntries).flatMap(([use, entry], index) => [
    entry.settings(factsOf({ use }, {})),
    entry.settings(
      factsOf({ ...apps[index], database: entry.database, login: entry.login }, cluster),
    ),
  ]);
}
