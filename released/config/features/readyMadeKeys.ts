import { featureKeysOf } from "../../../config/model/apps/featureKeys";
import { withClusterKeys } from "../../../config/model/apps/resolve";
import { appSchema } from "../../../config/sections/app";
import { cleanForm } from "../../../config/sections/values/cleanForm";
import { withReadyMade } from "../../../config/model/apps/readyMadeSettings";
import { isRecord } from "../../../config/base/values";
import type { Features } from "../../../config/model/features/feature";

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
