import type { EntryFacts, ReadyMade } from "../../readyMade/entry";
import { overridden } from "../../apps/model/featureKeys";
import { cleanForm } from "../../../config/sections/values/cleanForm";
import { topologyOf } from "../../../config/model/nodes/topology";
import { settingsSchema } from "../../settings/schema";
import { isRecord, valueAt } from "../../../base/values";
import { instanceKeys } from "./schema";

/** Invalid nodes count as a home site: their own problems come first. */
function lacksHome(sections: object): boolean {
  const schema = settingsSchema.shape.nodes;
  const { data: nodes } = schema.safeParse(cleanForm(schema, valueAt(sections, "nodes")));
  return nodes !== undefined && topologyOf({ nodes }).bulkSite !== "home";
}

/** An entry that prefers an instance at home uses the shared cluster without a home site, or at its owner's request. */
function preferredDatabase({ database }: ReadyMade, own: unknown, sections: object): unknown {
  if (!isRecord(database) || database["site"] === undefined) return database;
  if ((valueAt(own, "site") ?? "home") === "home" && !lacksHome(sections)) return database;
  const ofInstance: readonly string[] = ["site", ...instanceKeys];
  return Object.fromEntries(Object.entries(database).filter(([key]) => !ofInstance.includes(key)));
}

/** The key `database` of a ready-made application. */
export function databaseKeyOf(
  entry: ReadyMade,
  facts: EntryFacts,
  _hasSection: boolean,
  sections: object = {},
): object {
  const own = facts.own["database"];
  if (own === undefined && entry.hasOwnDatabase?.(facts)) return {};
  const preferred = preferredDatabase(entry, own, sections);
  return { database: own === "postgres" ? preferred : overridden(preferred, own) };
}
