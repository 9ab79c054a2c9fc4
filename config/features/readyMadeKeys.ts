import { appSchema } from "../appSchema";
import { cleanForm } from "../cleanForm";
import { entryOf, factsOf, loginModeOf } from "../planning/readyMadeSettings";
import { isRecord } from "../values";
import type { Features } from "./feature";

/*
 * Features, the firewall, other applications and the policy pack read some keys of an application from the stack
 * file. Those of a ready-made application are added to its entry first, as if the owner had written them.
 */

type Keys = Readonly<Record<string, unknown>>;

const sharedKeys = new Set([
  "access",
  "ports",
  "smtp",
  "podSecurity",
  "capabilities",
  "devices",
  "vpn",
  "gpu",
]);

/** The owner's value of a feature's key adds to the map of the entry, unless it asks for another login. */
function merged(ofEntry: unknown, own: unknown): unknown {
  if (own === undefined) return ofEntry;
  const mode = loginModeOf(ofEntry);
  if (typeof own === "string") {
    return own.trim().toLowerCase() === (mode ?? "postgres") ? ofEntry : own;
  }
  if (!isRecord(own) || (loginModeOf(own) ?? mode) !== mode) return own;
  return { ...(isRecord(ofEntry) ? ofEntry : mode !== undefined && { mode }), ...own };
}

function featureKeys(app: Keys, sections: Keys, features: Features): Keys {
  const entry = entryOf(app);
  const added = (["database", "login", "metrics"] as const).filter((key) => {
    const [section] =
      Object.entries(features).find(([name, one]) =>
        key === "metrics" ? one.scrapesApps && sections[name] !== undefined : one.appKeys?.[key],
      ) ?? [];
    if (section === undefined || entry?.[key] === undefined) return false;
    if (app[key] !== undefined) return true;
    if (key === "database") return !entry.hasOwnDatabase?.(factsOf(app, sections));
    return sections[section] !== undefined && (key !== "login" || app["hostname"] !== undefined);
  });
  return Object.fromEntries(added.map((key) => [key, merged(entry?.[key], app[key])]));
}

/** An application with the keys of its ready-made entry that others read. A second call changes nothing. */
export function withSharedKeys<App>(written: App, sections: object, features: Features = {}): App {
  if (!isRecord(written) || written["use"] === undefined) return written;
  const app = cleanForm(appSchema, written) as Keys;
  const entry = entryOf(app);
  if (entry === undefined) return written;
  const ofFeatures = featureKeys(app, sections as Keys, features);
  const settings = entry.settings(factsOf({ ...app, ...ofFeatures }, sections));
  const { calls } = settings;
  const ownCalls = app["calls"] ?? [];
  return {
    ...Object.fromEntries(Object.entries(settings).filter(([key]) => sharedKeys.has(key))),
    ...written,
    ...ofFeatures,
    ...(Array.isArray(calls) &&
      calls.length > 0 &&
      Array.isArray(ownCalls) && { calls: [...new Set([calls, ownCalls].flat())] }),
  };
}

/** The sections of a stack file, with these keys in each ready-made application. */
export function withReadyMadeKeys(sections: Keys, features?: Features): Keys {
  const apps: unknown = sections["apps"];
  if (!Array.isArray(apps) || !apps.some((app) => isRecord(app) && "use" in app)) return sections;
  const clean = { ...sections, apps: apps.map((app) => cleanForm(appSchema, app)) };
  return { ...sections, apps: apps.map((app: unknown) => withSharedKeys(app, clean, features)) };
}
