import { featureKeysOf } from "../apps/featureKeys";
import { withClusterKeys } from "../apps/resolve";
import { appSchema } from "../../sections/app";
import { cleanForm } from "../../sections/values/cleanForm";
import { withReadyMade } from "../apps/readyMadeSettings";
import { isRecord } from "../../base/values";
import type { Features } from "./feature";

/* Names of 0.3.0. `validate` gives `settings.apps` these keys. */

type Keys = Readonly<Record<string, unknown>>;

/** An application with the keys of its ready-made entry that others read. A second call changes nothing. */
export function withSharedKeys<App>(written: App, sections: object, features: Features = {}): App {
  if (!isRecord(written) || written["use"] === undefined) return written;
  const own = { ...written, ...featureKeysOf(written, sections as Keys, features) };
  return withClusterKeys(own, withReadyMade(cleanForm(appSchema, own) as object, sections));
}

/** The sections of a stack file, with these keys in each ready-made application. */
export function withReadyMadeKeys(sections: Keys, features?: Features): Keys {
  const apps: unknown = sections["apps"];
  if (!Array.isArray(apps)) return sections;
  const clean = { ...sections, apps: apps.map((app) => cleanForm(appSchema, app)) };
  return { ...sections, apps: apps.map((app: unknown) => withSharedKeys(app, clean, features)) };
}
